package dev.cairn.it.life;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.cairn.client.Range;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// Changes the pairs and keyspaces of a cluster, and records each change in its [Model]. There are
/// few keys, so that changes meet each other, and every value is unique.
record Workload(Sandbox sandbox, Site site, Model model, Schedule schedule) {
  /// Makes a transactional value too long for its write record.
  static final String PADDING = "-".repeat(300);

  private static final int KEYS = 6;

  /// Puts and deletes keys of both kinds in every enabled keyspace.
  void write() {
    for (var keyspace : model.current().enabled()) {
      for (var kind : State.Kind.values()) {
        write(keyspace, kind);
      }
    }
  }

  private void write(String keyspace, State.Kind kind) {
    int first = sandbox.below(KEYS);
    var deleted = key(keyspace, kind, first);
    var written =
        List.of(key(keyspace, kind, (first + 1) % KEYS), key(keyspace, kind, (first + 3) % KEYS));
    var value = sandbox.newName("v") + sandbox.pick(List.of("", PADDING));
    var client = site.client(keyspace);
    sandbox.note("  delete %s, set %s to %s".formatted(deleted, written, value));
    change(state -> {
      if (kind == State.Kind.RAW) {
        client.retry(() -> {
          client.raw().delete(deleted.name());
          written.forEach(key -> client.raw().put(key.name(), value));
        });
      } else {
        client
            .txn()
            .execute(txn -> {
              txn.delete(deleted.name());
              written.forEach(key -> txn.put(key.name(), value));
            });
      }
      return state
          .without(deleted::equals)
          .with(written.getFirst(), value)
          .with(written.getLast(), value);
    });
  }

  void deleteRawRange() {
    deleteRange(
        State.Kind.RAW,
        (start, end) -> site.client(start.keyspace()).raw().deleteRange(rawRange(start, end)));
  }

  /// A range without an end also spans the transactional keys of API V1, which it must leave alone.
  private static Range rawRange(State.Key start, State.Key end) {
    return end.equals(key(end.keyspace(), end.kind(), KEYS))
        ? Range.from(start.name())
        : Range.of(start.name(), end.name());
  }

  void deleteTxnRange() {
    deleteRange(
        State.Kind.TXN,
        (start, end) ->
            site.client(start.keyspace())
                .txn()
                .context()
                .client()
                .deleteRange(wire(start), wire(end)));
  }

  void destroyTxnRange() {
    deleteRange(State.Kind.TXN, (start, end) -> site.destroyRange(wire(start), wire(end)));
  }

  private void deleteRange(State.Kind kind, BiConsumer<State.Key, State.Key> deletion) {
    var keyspace = sandbox.pick(model.current().enabled());
    int first = sandbox.below(KEYS / 2);
    int last = first + KEYS / 2;
    var deleted = IntStream.rangeClosed(first, last).mapToObj(i -> key(keyspace, kind, i)).toList();
    sandbox.note("  delete the range " + deleted);
    change(state -> {
      deletion.accept(deleted.getFirst(), key(keyspace, kind, last + 1));
      return state.without(deleted::contains);
    });
  }

  void split() {
    var keyspace = sandbox.pick(model.current().enabled());
    var flag = site.hasKeyspaces() ? " --keyspace " + idOf(keyspace) : "";
    site.run("ctl split " + key(keyspace, State.Kind.RAW, sandbox.below(KEYS)).name() + flag);
    site.run("ctl split --txn " + key(keyspace, State.Kind.TXN, sandbox.below(KEYS)).name() + flag);
  }

  void createKeyspace() {
    createKeyspaceAfter(model.current());
  }

  /// PD chooses the id, which no keyspace of `earlier` may have.
  void createKeyspaceAfter(State earlier) {
    var name = sandbox.newName("tenant");
    change(state -> {
      site.run("ctl keyspace create " + name);
      int id = site.keyspaces().get(name).id();
      assertThat(earlier.keyspaces().values())
          .as("the keyspaces before %s", name)
          .noneMatch(old -> old.id() == id);
      return state.with(name, new State.Keyspace(id, true));
    });
  }

  /// An unused id between two keyspaces has the Region bounds of an empty keyspace, so any recovery
  /// of PD may create one.
  void adoptPlaceholders(long recoveryBeginTs) {
    var ids = model.current().keyspaces().values().stream().map(State.Keyspace::id).toList();
    var names = site.keyspaces().keySet();
    for (int before : ids) {
      int id = before + 1;
      var name = "recovered-" + id;
      if (!ids.contains(id) && ids.contains(id + 1) && names.contains(name)) {
        sandbox.note("  the recovery created " + name);
        var next = model.current().with(name, new State.Keyspace(id, true));
        model.changed(next, recoveryBeginTs, site.now(), schedule.isPaused());
      }
    }
  }

  void archiveKeyspace() {
    if (model.current().enabled().size() == 1) {
      createKeyspace();
      write();
    }
    var name =
        sandbox.pick(
            model.current().enabled().stream().filter(one -> !one.equals(State.DEFAULT)).toList());
    change(state -> {
      archive(name);
      return state.with(name, new State.Keyspace(idOf(name), false));
    });
  }

  /// Does not change the model.
  void archive(String keyspace) {
    site.run("ctl keyspace set " + keyspace + " disabled");
    site.run("ctl keyspace set " + keyspace + " archived");
  }

  private void change(UnaryOperator<State> operation) {
    long beginTs = site.now();
    var next = operation.apply(model.current());
    model.changed(next, beginTs, site.now(), schedule.isPaused());
  }

  private int idOf(String keyspace) {
    return model.current().keyspaces().get(keyspace).id();
  }

  private ByteString wire(State.Key key) {
    return site.client(key.keyspace())
        .txn()
        .context()
        .codec()
        .toWire(ByteString.copyFromUtf8(key.name()));
  }

  private static State.Key key(String keyspace, State.Kind kind, int number) {
    return new State.Key(keyspace, kind, (kind == State.Kind.RAW ? "r" : "t") + number);
  }
}
