package dev.cairn.gateway.source;

import static org.eclipse.milo.opcua.stack.core.types.builtin.unsigned.Unsigned.uint;

import com.google.common.collect.Lists;
import dev.cairn.gateway.config.GatewayConfig;
import dev.cairn.gateway.mapping.Mapping;
import dev.cairn.gateway.storage.SourceStates;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.eclipse.milo.opcua.sdk.client.OpcUaClient;
import org.eclipse.milo.opcua.stack.core.AttributeId;
import org.eclipse.milo.opcua.stack.core.types.builtin.ExpandedNodeId;
import org.eclipse.milo.opcua.stack.core.types.builtin.NodeId;
import org.eclipse.milo.opcua.stack.core.types.builtin.QualifiedName;
import org.eclipse.milo.opcua.stack.core.types.enumerated.MonitoringMode;
import org.eclipse.milo.opcua.stack.core.types.enumerated.TimestampsToReturn;
import org.eclipse.milo.opcua.stack.core.types.structured.MonitoredItemCreateRequest;
import org.eclipse.milo.opcua.stack.core.types.structured.MonitoringParameters;
import org.eclipse.milo.opcua.stack.core.types.structured.ReadValueId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a subscription's monitored items in line with the mapping. For one thread.
final class OpcuaItems {
  private static final Logger log = LoggerFactory.getLogger(OpcuaItems.class);
  private static final int QUEUE_VALUES = 1_000;
  private static final int ITEMS_PER_CALL = 100;

  private final long intervalMillis;
  private final List<OpcuaValues.Target> targets;
  private final SourceStates states;

  /// Includes deleted items, whose values may still arrive.
  private final Map<Long, OpcuaState.Item> byHandle = new HashMap<>();

  private final List<String> problems = new ArrayList<>();
  private OpcuaState state;
  private boolean isSaved;

  /// A handle is never used again, and differs from those that other clients count from zero.
  private long lastHandle;

  OpcuaItems(
      GatewayConfig.Opcua config, List<Mapping.Node> nodes, SourceStates states, OpcuaState state) {
    this.intervalMillis = config.interval().toMillis();
    this.targets = nodes.stream().map(OpcuaValues.Target::of).toList();
    this.states = states;
    this.state = state;
    state.items().forEach(item -> byHandle.put(item.handle(), item));
    lastHandle = state.items().stream().mapToLong(OpcuaState.Item::handle).max().orElse(1 << 30);
  }

  OpcuaState state() {
    return state;
  }

  OpcuaState.@Nullable Item find(long handle) {
    return byHandle.get(handle);
  }

  /// Empty if all nodes are monitored.
  String problem() {
    return problems.isEmpty()
        ? ""
        : problems.getFirst()
            + (problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : "");
  }

  /// The shortest time in which a queue can fill.
  double queueMillis() {
    return state.items().stream()
        .mapToDouble(item -> item.queueSize() * Math.max(item.samplingMillis(), 1))
        .min()
        .orElse(Double.MAX_VALUE);
  }

  /// Deletes the items that differ from the mapping, with their queues, and creates missing ones.
  void update(OpcUaClient client) throws ExecutionException, InterruptedException {
    var namespaces = OpcuaSession.await(client.readNamespaceTableAsync());
    problems.clear();
    var wanted = new HashMap<OpcuaValues.Target, NodeId>();
    for (var target : targets) {
      ExpandedNodeId.parse(target.id())
          .toNodeId(namespaces)
          .ifPresentOrElse(
              id -> wanted.put(target, id),
              () ->
                  problems.add(
                      "cannot monitor " + target.id() + ": the server lacks its namespace"));
    }
    var outdated = new ArrayList<OpcuaState.Item>();
    for (var item : state.items()) {
      var id = wanted.get(item.target());
      if (id != null
          && id.toParseableString().equals(item.nodeId())
          && item.intervalMillis() == intervalMillis) {
        wanted.remove(item.target());
      } else {
        outdated.add(item);
      }
    }
    for (var some : Lists.partition(outdated, ITEMS_PER_CALL)) {
      var ids = some.stream().map(item -> uint(item.itemId())).toList();
      var _ =
          OpcuaSession.await(client.deleteMonitoredItemsAsync(uint(state.subscriptionId()), ids));
      change(state.items().stream().filter(item -> !some.contains(item)).toList());
    }
    for (var some : Lists.partition(List.copyOf(wanted.entrySet()), ITEMS_PER_CALL)) {
      create(client, some);
    }
  }

  /// Throws `CairnException` while Cairn is unavailable.
  void save() {
    if (!isSaved) {
      state.write(states);
      isSaved = true;
    }
  }

  private void change(List<OpcuaState.Item> items) {
    state = state.with(items);
    isSaved = false;
  }

  private void create(OpcUaClient client, List<Map.Entry<OpcuaValues.Target, NodeId>> nodes)
      throws ExecutionException, InterruptedException {
    long first = lastHandle + 1;
    var requests = nodes.stream().map(node -> request(node.getValue(), ++lastHandle)).toList();
    var results =
        OpcuaSession.list(
            OpcuaSession.await(
                    client.createMonitoredItemsAsync(
                        uint(state.subscriptionId()), TimestampsToReturn.Both, requests))
                .getResults());
    if (results.size() != nodes.size()) {
      throw new ExecutionException(
          new IOException("the server gave no result for some monitored items"));
    }
    var created = new ArrayList<OpcuaState.Item>();
    for (int i = 0; i < nodes.size(); i++) {
      var node = nodes.get(i);
      var result = results.get(i);
      if (result.getStatusCode().isGood()) {
        created.add(
            new OpcuaState.Item(
                first + i,
                result.getMonitoredItemId().longValue(),
                node.getKey(),
                node.getValue().toParseableString(),
                intervalMillis,
                result.getRevisedSamplingInterval(),
                Math.max(1, result.getRevisedQueueSize().longValue())));
      } else {
        problems.add("cannot monitor " + node.getKey().id() + ": " + result.getStatusCode());
      }
    }
    if (!created.isEmpty()) {
      created.forEach(item -> byHandle.put(item.handle(), item));
      change(Stream.concat(state.items().stream(), created.stream()).toList());
      created.stream()
          .filter(item -> item.queueSize() < QUEUE_VALUES || item.samplingMillis() > intervalMillis)
          .findFirst()
          .ifPresent(OpcuaItems::warnOfRevision);
    }
  }

  private static void warnOfRevision(OpcuaState.Item item) {
    log.atWarn()
        .addKeyValue("node", item.target().id())
        .addKeyValue("queue_size", item.queueSize())
        .addKeyValue("sampling_ms", item.samplingMillis())
        .log(
            "the OPC UA server grants a shorter queue or slower sampling than requested; raise its limits to avoid missing changes");
  }

  private MonitoredItemCreateRequest request(NodeId node, long handle) {
    return new MonitoredItemCreateRequest(
        new ReadValueId(node, AttributeId.Value.uid(), null, QualifiedName.NULL_VALUE),
        MonitoringMode.Reporting,
        new MonitoringParameters(
            uint(handle), (double) intervalMillis, null, uint(QUEUE_VALUES), true));
  }
}
