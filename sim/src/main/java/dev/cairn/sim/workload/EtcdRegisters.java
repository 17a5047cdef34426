package dev.cairn.sim.workload;

import com.google.protobuf.ByteString;
import dev.cairn.pd.revisions.EtcdCallback;
import dev.cairn.pd.revisions.EtcdStore;
import dev.cairn.sim.check.RevisionCheck.Answer;
import dev.cairn.sim.check.RevisionCheck.Change;
import dev.cairn.sim.history.Call;
import dev.cairn.sim.history.Outcome;
import dev.cairn.sim.workload.EtcdSession.Heard;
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
final class EtcdRegisters implements Workload {
  private static final List<String> KEYS =
      List.of(EtcdSession.PREFIX + "a", EtcdSession.PREFIX + "b", EtcdSession.PREFIX + "c");

  private static final int COMPACTED_MAX = 50;

  private final Client client;
  private final EtcdSession session;
  private final EtcdEvidence evidence;
  private final Map<String, KeyValue> seen = new TreeMap<>();
  private long revision;
  private int values;

  EtcdRegisters(Client client, EtcdEvidence evidence) {
    this.client = client;
    this.session = new EtcdSession(client);
    this.evidence = evidence;
  }

  @Override
  public void run() {
    while (!client.until().isOver()) {
      var key = client.chance().pick(KEYS);
      int dice = client.chance().nextInt(100);
      if (dice < 30) {
        read(List.of(key), range(key));
      } else if (dice < 45) {
        read(KEYS, RangeRequest.newBuilder().setKey(all()).setRangeEnd(EtcdSession.PREFIX_END));
      } else if (dice < 70) {
        put(dice < 60 ? List.of(key) : KEYS);
      } else if (dice < 92) {
        swap(key);
      } else if (dice < 97) {
        delete(List.of(key), DeleteRangeRequest.newBuilder().setKey(bytes(key)));
      } else if (dice < 99) {
        delete(
            KEYS,
            DeleteRangeRequest.newBuilder().setKey(all()).setRangeEnd(EtcdSession.PREFIX_END));
      } else {
        compact();
      }
      client.think();
    }
  }

  /// A response as the checkers need it: one outcome per call, and the revision information.
  ///
  /// @param made whether the request created a revision
  private record Sight(List<Outcome> outcomes, long revision, boolean made, List<Change> shown) {}

  private <T> void run(
      List<? extends Call> calls,
      BiConsumer<EtcdStore, EtcdCallback<T>> question,
      Function<T, Sight> meaning) {
    long asked = client.cluster().world().now();
    var numbers =
        calls.stream().map(call -> client.recorder().asks(client.number(), call)).toList();
    switch (session.ask(question)) {
      case Heard.Answered<T>(var message) -> {
        var sight = meaning.apply(message);
        revision = sight.revision();
        evidence.add(
            new Answer(
                client.number(),
                asked,
                client.cluster().world().now(),
                sight.revision(),
                sight.made(),
                sight.shown()));
        IntStream.range(0, calls.size())
            .forEach(i -> client.recorder().answered(numbers.get(i), sight.outcomes().get(i)));
      }
      case Heard.Refused<T> _ ->
          numbers.forEach(number -> client.recorder().answered(number, new Outcome.Refused()));
      case Heard.Unknown<T> _ ->
          numbers.forEach(number -> client.recorder().answered(number, new Outcome.Unknown()));
    }
  }

  private void read(List<String> keys, RangeRequest.Builder request) {
    this.<RangeResponse>run(
        keys.stream().map(Call.Get::new).toList(),
        (revisions, reply) -> revisions.range(request.build(), reply),
        answer -> {
          var pairs = answer.getKvsList();
          keys.forEach(seen::remove);
          pairs.forEach(pair -> seen.put(pair.getKey().toStringUtf8(), pair));
          return new Sight(
              keys.stream().<Outcome>map(key -> new Outcome.Read(value(key))).toList(),
              answer.getHeader().getRevision(),
              false,
              EtcdSession.changes(pairs));
        });
  }

  /// Writes all keys in one revision.
  private void put(List<String> keys) {
    var calls = keys.stream().map(key -> new Call.Put(key, newValue())).toList();
    var request = TxnRequest.newBuilder();
    calls.forEach(call -> request.addSuccess(put(call.key(), call.value())));
    this.<TxnResponse>run(
        calls,
        (revisions, reply) -> revisions.txn(request.build(), reply),
        answer -> {
          long made = answer.getHeader().getRevision();
          return new Sight(
              calls.stream().<Outcome>map(_ -> new Outcome.Done()).toList(),
              made,
              true,
              calls.stream()
                  .map(call -> new Change(made, call.key(), Optional.of(call.value())))
                  .toList());
        });
  }

  private void swap(String key) {
    var known = Optional.ofNullable(seen.get(key));
    var call = new Call.CompareAndSet(key, value(key), newValue());
    var compare = Compare.newBuilder().setKey(bytes(key)).setResult(Compare.CompareResult.EQUAL);
    if (known.isPresent() && client.chance().is(0.5)) {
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
        (revisions, reply) -> revisions.txn(request, reply),
        answer -> swapped(call, answer));
  }

  private Sight swapped(Call.CompareAndSet call, TxnResponse answer) {
    long at = answer.getHeader().getRevision();
    if (answer.getSucceeded()) {
      return new Sight(
          List.of(new Outcome.Swapped(true, call.expected())),
          at,
          true,
          List.of(new Change(at, call.key(), Optional.of(call.value()))));
    }
    var pairs = answer.getResponses(0).getResponseRange().getKvsList();
    seen.remove(call.key());
    pairs.forEach(pair -> seen.put(call.key(), pair));
    return new Sight(
        List.of(new Outcome.Swapped(false, value(call.key()))),
        at,
        false,
        EtcdSession.changes(pairs));
  }

  /// Deleting absent keys creates no revision.
  private void delete(List<String> keys, DeleteRangeRequest.Builder request) {
    this.<DeleteRangeResponse>run(
        keys.stream().map(Call.Delete::new).toList(),
        (revisions, reply) -> revisions.deleteRange(request.setPrevKv(true).build(), reply),
        answer -> {
          long at = answer.getHeader().getRevision();
          return new Sight(
              keys.stream().<Outcome>map(_ -> new Outcome.Done()).toList(),
              at,
              answer.getDeleted() > 0,
              answer.getPrevKvsList().stream()
                  .map(pair -> new Change(at, pair.getKey().toStringUtf8(), Optional.empty()))
                  .toList());
        });
  }

  private void compact() {
    long at = revision - client.chance().nextInt(COMPACTED_MAX);
    if (at > 0) {
      var request = CompactionRequest.newBuilder().setRevision(at).build();
      Heard<CompactionResponse> _ =
          session.ask((revisions, reply) -> revisions.compact(request, reply));
    }
  }

  private Optional<String> value(String key) {
    return Optional.ofNullable(seen.get(key)).map(pair -> pair.getValue().toStringUtf8());
  }

  private String newValue() {
    return client.number() + "-" + values++;
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static ByteString all() {
    return bytes(EtcdSession.PREFIX);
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
