package dev.cairn.gateway.source;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5UnsubAckException;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5RetainHandling;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.suback.Mqtt5SubAckReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.unsubscribe.Mqtt5Unsubscribe;
import com.hivemq.client.mqtt.mqtt5.message.unsubscribe.unsuback.Mqtt5UnsubAck;
import dev.cairn.base.bytes.Printable;
import dev.cairn.base.error.CairnException;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.mapping.Problem;
import dev.cairn.gateway.mapping.TopicFilters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the subscriptions of the broker's session follow the mapping, and notices when the session
/// was lost. Thread-safe.
///
/// MQTT cannot list a session's filters, so they are recorded in Cairn, joined by zero bytes. That
/// record also shows that a session should exist.
final class MqttSession {
  private static final Logger log = LoggerFactory.getLogger(MqttSession.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /// Some brokers allow no more.
  private static final int FILTERS_PER_PACKET = 8;

  /// These bound the search for a filter that is in no record.
  private static final int SEARCH_LEVELS_MAX = 8;

  private static final int SEARCH_TOPIC_LENGTH_MAX = 256;
  private static final int SEARCHES_MAX = 64;

  private final String stateName;
  private final Intake intake;
  private final List<String> mapped;
  private final List<String> preferred;
  private volatile List<String> filters;
  private final BlockingQueue<String> strayTopics = new ArrayBlockingQueue<>(1);
  private final Set<String> searched = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasConnected = new AtomicBoolean();

  /// The first connection found no session, and the record has yet to say whether that is a loss.
  private final AtomicBoolean beganEmpty = new AtomicBoolean();

  MqttSession(String clientId, Mapping mapping, Intake intake) {
    this.stateName = MqttSource.NAME + "/" + clientId;
    this.intake = intake;
    this.mapped = mapping.topicFilters();
    this.preferred = TopicFilters.cover(mapped, mapping.arrivalFilters());
    this.filters = preferred;
  }

  void onConnected(boolean isSessionPresent) {
    boolean isFirst = !hasConnected.getAndSet(true);
    if (!isSessionPresent && isFirst) {
      beganEmpty.set(true);
    } else if (!isSessionPresent) {
      countLoss();
    }
  }

  private void countLoss() {
    intake
        .tally()
        .skip(
            MqttSource.NAME,
            Problem.Reason.LOST,
            "the broker has lost the session, with any messages that it had queued or received since; turn on its persistence, and let sessions last");
  }

  void subscribe(Mqtt5AsyncClient client, CompletableFuture<Void> lost)
      throws IOException, ExecutionException, InterruptedException {
    var granted = new LinkedHashSet<String>();
    for (var filter : preferred) {
      if (subscribe(client, filter, lost)) {
        granted.add(filter);
        continue;
      }
      if (mapped.contains(filter)) {
        throw refusal(filter);
      }
      log.atWarn()
          .addKeyValue("filter", filter)
          .log(
              "the broker refuses the filter that covers overlapping rules; a message that matches several may be stored twice");
      var inside = mapped.stream().filter(each -> TopicFilters.overlap(each, filter)).toList();
      for (var narrow : TopicFilters.cover(inside, Set.of())) {
        if (!subscribe(client, narrow, lost)) {
          throw refusal(narrow);
        }
        granted.add(narrow);
      }
    }
    filters = List.copyOf(granted);
  }

  private static IOException refusal(String filter) {
    return new IOException("the broker does not grant QoS 1 for " + filter);
  }

  private static boolean subscribe(
      Mqtt5AsyncClient client, String filter, CompletableFuture<Void> lost)
      throws ExecutionException, InterruptedException {
    var answer =
        client
            .subscribeWith()
            .topicFilter(filter)
            .qos(MqttQos.AT_LEAST_ONCE)
            .retainHandling(Mqtt5RetainHandling.SEND_IF_SUBSCRIPTION_DOES_NOT_EXIST)
            .send();
    try {
      CompletableFuture.anyOf(answer, lost).get();
      return answer.get().getReasonCodes().contains(Mqtt5SubAckReasonCode.GRANTED_QOS_1);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Mqtt5SubAckException) {
        return false;
      }
      throw e;
    }
  }

  /// For a topic that no rule has: whether it arrives only because a filter was widened.
  boolean isFromWiderFilter(String topic) {
    return filters.stream().anyMatch(filter -> TopicFilters.overlap(filter, topic));
  }

  /// A topic that no current filter matches shows that the session has an older one.
  void onStrayTopic(String topic) {
    if (searched.size() < SEARCHES_MAX
        && !searched.contains(topic)
        && topic.length() <= SEARCH_TOPIC_LENGTH_MAX
        && CharMatcher.is('/').countIn(topic) < SEARCH_LEVELS_MAX) {
      var _ = strayTopics.offer(topic);
    }
  }

  /// Removes old filters, until it is interrupted or the connection ends. It waits for Cairn.
  void maintain(Mqtt5AsyncClient client) {
    try {
      while (!reconcile(client)) {
        Thread.sleep(RETRY_INTERVAL);
      }
      while (true) {
        // Release 0.3 kept no record, so any filter that matches the topic may be the cause.
        var topic = strayTopics.take();
        unsubscribe(client, TopicFilters.matching(topic));
        searched.add(topic);
      }
    } catch (ExecutionException _) {
      // The next connection tries again.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns false if Cairn is unavailable, which the writer reports.
  private boolean reconcile(Mqtt5AsyncClient client)
      throws ExecutionException, InterruptedException {
    // These are known without Cairn, and would deliver second copies.
    unsubscribe(client, mapped);
    try {
      var recorded = intake.states().read(stateName);
      if (beganEmpty.getAndSet(false) && recorded.isPresent()) {
        countLoss();
      }
      var remaining = new LinkedHashSet<>(filters);
      remaining.addAll(
          unsubscribe(
              client, Splitter.on('\0').omitEmptyStrings().splitToList(recorded.orElse(""))));
      intake.states().write(stateName, String.join("\0", remaining));
      return true;
    } catch (CairnException _) {
      return false;
    }
  }

  /// Removes those of `candidates` that are not current, and returns the ones that the broker
  /// refuses to remove.
  private Set<String> unsubscribe(Mqtt5AsyncClient client, List<String> candidates)
      throws ExecutionException, InterruptedException {
    var refused = new LinkedHashSet<String>();
    var old =
        candidates.stream().filter(each -> !each.isEmpty() && !filters.contains(each)).toList();
    for (var some : Lists.partition(old, FILTERS_PER_PACKET)) {
      var codes = send(client, some).getReasonCodes();
      for (int i = 0; i < Math.min(some.size(), codes.size()); i++) {
        var shown = Printable.of(some.get(i).getBytes(StandardCharsets.UTF_8));
        switch (codes.get(i)) {
          case SUCCESS -> log.atInfo().addKeyValue("filter", shown).log("unsubscribed");
          case NO_SUBSCRIPTIONS_EXISTED -> {}
          default -> refused.add(some.get(i));
        }
      }
    }
    if (!refused.isEmpty()) {
      log.atWarn()
          .addKeyValue("filters", refused.size())
          .log("the broker refuses to remove old filters, so their messages may keep arriving");
    }
    return refused;
  }

  private static Mqtt5UnsubAck send(Mqtt5AsyncClient client, List<String> some)
      throws ExecutionException, InterruptedException {
    var request =
        Mqtt5Unsubscribe.builder().addTopicFilters(some.stream().map(MqttTopicFilter::of));
    try {
      return client.unsubscribe(request.build()).get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Mqtt5UnsubAckException refusal) {
        return refusal.getMqttMessage();
      }
      throw e;
    }
  }
}
