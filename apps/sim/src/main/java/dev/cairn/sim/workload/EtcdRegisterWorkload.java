package dev.cairn.sim.workload;

import static dev.cairn.sim.workload.SimTxnClient.bytes;

import com.google.protobuf.ByteString;
import dev.cairn.pd.service.etcd.EtcdCallback;
import dev.cairn.pd.service.etcd.EtcdStore;
import dev.cairn.sim.check.EtcdRevisionChecker.Change;
import dev.cairn.sim.check.EtcdRevisionChecker.RevisionResponse;
import dev.cairn.sim.history.RegisterCall;
import dev.cairn.sim.history.RegisterOutcome;
import dev.cairn.sim.workload.SimEtcdClient.CallResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import kvproto.etcdserverpb.CompactionRequest;
import kvproto.etcdserverpb.CompactionResponse;
import kvproto.etcdserverpb.Compare;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.DeleteRangeResponse;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.etcdserverpb.RequestOp;
import kvproto.etcdserverpb.TxnRequest;
import kvproto.etcdserverpb.TxnResponse;
import kvproto.mvccpb.KeyValue;

/// The etcd register workload: gets, puts, deletes and compare-and-sets of one or all keys, with
/// occasional compactions. Every written value is unique.
final class EtcdRegisterWorkload implements Workload {
  private static final List<String> KEYS =
      List.of(SimEtcdClient.PREFIX + "a", SimEtcdClient.PREFIX + "b", SimEtcdClient.PREFIX + "c");

  private static final int COMPACTED_MAX = 50;

  private final Client client;
  private final SimEtcdClient session;
  private final EtcdHistory history;
  private final Map<String, KeyValue> seen = new TreeMap<>();
  private long revision;
  private int values;

  EtcdRegisterWorkload(Client client, EtcdHistory history) {
    this.client = client;
    this.session = new SimEtcdClient(client);
    this.history = history;
  }

  @Override
  public void run() {
    while (!client.control().isStopped()) {
      var key = client.random().pick(KEYS);
      int roll = client.random().nextInt(100);
      if (roll < 30) {
        read(List.of(key), range(key));
      } else if (roll < 45) {
        read(KEYS, RangeRequest.newBuilder().setKey(all()).setRangeEnd(SimEtcdClient.PREFIX_END));
      } else if (roll < 70) {
        put(roll < 60 ? List.of(key) : KEYS);
      } else if (roll < 92) {
        swap(key);
      } else if (roll < 97) {
        delete(List.of(key), DeleteRangeRequest.newBuilder().setKey(bytes(key)));
      } else if (roll < 99) {
        delete(
            KEYS,
            DeleteRangeRequest.newBuilder().setKey(all()).setRangeEnd(SimEtcdClient.PREFIX_END));
      } else {
        compact();
      }
      client.think();
    }
  }

  /// A response as the checkers need it: one outcome per call, and the revision information.
  ///
  /// @param createdRevision whether the request created a revision
  private record Observation(
      List<RegisterOutcome> outcomes,
      long revision,
      boolean createdRevision,
      List<Change> changes) {}

  private <T> void run(
      List<? extends RegisterCall> calls,
      BiConsumer<EtcdStore, EtcdCallback<T>> request,
      Function<T, Observation> interpreter) {
    long invokedAt = client.cluster().world().now();
    var numbers =
        calls.stream().map(call -> client.recorder().invoke(client.number(), call)).toList();
    switch (session.call(request)) {
      case CallResult.Success<T>(var message) -> {
        var observation = interpreter.apply(message);
        revision = observation.revision();
        history.add(
            new RevisionResponse(
                client.number(),
                invokedAt,
                client.cluster().world().now(),
                observation.revision(),
                observation.createdRevision(),
                observation.changes()));
        IntStream.range(0, calls.size())
            .forEach(
                i -> client.recorder().complete(numbers.get(i), observation.outcomes().get(i)));
      }
      case CallResult.Rejected<T> _ ->
          numbers.forEach(
              number -> client.recorder().complete(number, new RegisterOutcome.Refused()));
      case CallResult.Unknown<T> _ ->
          numbers.forEach(
              number -> client.recorder().complete(number, new RegisterOutcome.Unknown()));
    }
  }

  private void read(List<String> keys, RangeRequest.Builder request) {
    this.<RangeResponse>run(
        keys.stream().map(RegisterCall.Get::new).toList(),
        (service, reply) -> service.range(request.build(), reply),
        response -> {
          var pairs = response.getKvsList();
          keys.forEach(seen::remove);
          pairs.forEach(pair -> seen.put(pair.getKey().toStringUtf8(), pair));
          return new Observation(
              keys.stream()
                  .<RegisterOutcome>map(key -> new RegisterOutcome.Read(value(key)))
                  .toList(),
              response.getHeader().getRevision(),
              false,
              SimEtcdClient.changes(pairs));
        });
  }

  /// Writes all keys in one revision.
  private void put(List<String> keys) {
    var calls = keys.stream().map(key -> new RegisterCall.Put(key, newValue())).toList();
    var request = TxnRequest.newBuilder();
    calls.forEach(call -> request.addSuccess(put(call.key(), call.value())));
    this.<TxnResponse>run(
        calls,
        (service, reply) -> service.txn(request.build(), reply),
        response -> {
          long newRevision = response.getHeader().getRevision();
          return new Observation(
              calls.stream().<RegisterOutcome>map(_ -> new RegisterOutcome.Done()).toList(),
              newRevision,
              true,
              calls.stream()
                  .map(call -> new Change(newRevision, call.key(), Optional.of(call.value())))
                  .toList());
        });
  }

  private void swap(String key) {
    var known = Optional.ofNullable(seen.get(key));
    var call = new RegisterCall.CompareAndSet(key, value(key), newValue());
    var compare = Compare.newBuilder().setKey(bytes(key)).setResult(Compare.CompareResult.EQUAL);
    if (known.isPresent() && client.random().nextBoolean(0.5)) {
      compare.setTarget(Compare.CompareTarget.VALUE).setValue(known.get().getValue());
    } else {
      compare
          .setTarget(Compare.CompareTarget.MOD)
          .setModRevision(known.map(KeyValue::getModRevision).orElse(0L));
    }
    var request =
        TxnRequest.newBuilder()
            .addCompare(compare)
            .addSuccess(put(key, call.value()))
            .addFailure(RequestOp.newBuilder().setRequestRange(range(key)))
            .build();
    this.<TxnResponse>run(
        List.of(call),
        (service, reply) -> service.txn(request, reply),
        response -> interpretSwap(call, response));
  }

  private Observation interpretSwap(RegisterCall.CompareAndSet call, TxnResponse response) {
    long at = response.getHeader().getRevision();
    if (response.getSucceeded()) {
      return new Observation(
          List.of(new RegisterOutcome.Swapped(true, call.expected())),
          at,
          true,
          List.of(new Change(at, call.key(), Optional.of(call.value()))));
    }
    var pairs = response.getResponses(0).getResponseRange().getKvsList();
    seen.remove(call.key());
    pairs.forEach(pair -> seen.put(call.key(), pair));
    return new Observation(
        List.of(new RegisterOutcome.Swapped(false, value(call.key()))),
        at,
        false,
        SimEtcdClient.changes(pairs));
  }

  /// Deleting absent keys creates no revision.
  private void delete(List<String> keys, DeleteRangeRequest.Builder request) {
    this.<DeleteRangeResponse>run(
        keys.stream().map(RegisterCall.Delete::new).toList(),
        (service, reply) -> service.deleteRange(request.setPrevKv(true).build(), reply),
        response -> {
          long at = response.getHeader().getRevision();
          return new Observation(
              keys.stream().<RegisterOutcome>map(_ -> new RegisterOutcome.Done()).toList(),
              at,
              response.getDeleted() > 0,
              response.getPrevKvsList().stream()
                  .map(pair -> new Change(at, pair.getKey().toStringUtf8(), Optional.empty()))
                  .toList());
        });
  }

  private void compact() {
    long at = revision - client.random().nextInt(COMPACTED_MAX);
    if (at > 0) {
      var request = CompactionRequest.newBuilder().setRevision(at).build();
      CallResult<CompactionResponse> _ =
          session.call((service, reply) -> service.compact(request, reply));
    }
  }

  private Optional<String> value(String key) {
    return Optional.ofNullable(seen.get(key)).map(pair -> pair.getValue().toStringUtf8());
  }

  private String newValue() {
    return client.number() + "-" + values++;
  }

  private static ByteString all() {
    return bytes(SimEtcdClient.PREFIX);
  }

  private static RangeRequest.Builder range(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key));
  }

  private static RequestOp put(String key, String value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)))
        .build();
  }
}
