package dev.cairn.client.txn;

import com.google.protobuf.ByteString;
import dev.cairn.client.routing.Attempt;
import dev.cairn.client.routing.CallDeadline;
import dev.cairn.client.routing.Target;
import dev.cairn.client.txn.TxnCluster.Reply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;

/// Sends the first requests of a transaction as soon as its start timestamp arrives. Thread-safe.
final class TimestampedRequests {
  private final RegionRequestSender sender;

  TimestampedRequests(RegionRequestSender sender) {
    this.sender = sender;
  }

  /// The result of one attempt for the keys of one Region.
  record RegionAttempt<R>(List<ByteString> keys, Attempt<R> attempt) {}

  /// Gets a timestamp and sends one request to each Region of the keys. The thread that receives
  /// the timestamp sends them, which saves a thread switch.
  ///
  /// @param onTimestamp receives the timestamp once; may run on another thread and must not block
  /// @param onResponses receives the responses while the caller wakes up, if all Regions served
  ///   their requests; may run on another thread and must not block
  <Q, R> List<RegionAttempt<R>> send(
      Collection<ByteString> keys,
      Rpc<Q, R> rpc,
      Function<Long, RegionGroups.RequestBuilder<Q>> onTimestamp,
      Consumer<List<R>> onResponses,
      CallDeadline deadline) {
    var groups = new RegionGroups(sender).groupByRegion(keys, ByteString::size, deadline);
    var targets = groups.stream().map(group -> sender.router().leader(group.location())).toList();
    var peers = targets.stream().map(Target::peer).toList();
    var calls = new ConcurrentLinkedQueue<RpcSpan>();
    Function<Long, List<Q>> requests =
        timestamp -> {
          var builder = onTimestamp.apply(timestamp);
          var all = new ArrayList<Q>();
          for (int i = 0; i < peers.size(); i++) {
            var group = groups.get(i);
            var call = sender.beginSpan(rpc);
            calls.add(call);
            var context = call.inject(sender.context(targets.get(i), rpc, deadline));
            all.add(builder.request(context, group.keys()));
          }
          return all;
        };
    Consumer<List<Reply<R>>> onReplies =
        replies -> {
          var responses = responses(rpc, replies);
          if (responses.size() == replies.size()) {
            onResponses.accept(responses);
          }
        };
    var span = io.opentelemetry.context.Context.current();
    var backoff = sender.backoff();
    while (true) {
      var permit = sender.admitTransaction(groups.get(0).keys().get(0), deadline);
      List<Reply<R>> replies = List.of();
      try {
        var timeout = sender.attemptTimeout(deadline);
        replies =
            sender
                .cluster()
                .open(
                    peers, rpc, span.wrapFunction(requests), span.wrapConsumer(onReplies), timeout);
      } finally {
        calls.forEach(RpcSpan::close);
        Reply<R> first = replies.isEmpty() ? new Reply.NotSent<>() : replies.get(0);
        sender.admission().endRequest(permit, targets.get(0), rpc, first, deadline);
      }
      if (!replies.isEmpty()) {
        var parts = new ArrayList<RegionAttempt<R>>();
        for (int i = 0; i < peers.size(); i++) {
          var group = groups.get(i);
          var attempt = sender.classifyReply(targets.get(i), rpc, replies.get(i), deadline);
          parts.add(new RegionAttempt<>(group.keys(), attempt));
        }
        return parts;
      }
      deadline.recordError(RegionRequestSender.NO_TIMESTAMP);
      sender.sleepBeforeRetry(backoff.next(), deadline);
    }
  }

  /// The responses that have no Region error.
  private static <R> List<R> responses(Rpc<?, R> rpc, List<Reply<R>> replies) {
    var responses = new ArrayList<R>();
    for (var reply : replies) {
      if (reply instanceof Reply.Response<R> answered
          && rpc.regionError(answered.answer()) == null) {
        responses.add(answered.answer());
      }
    }
    return responses;
  }
}
