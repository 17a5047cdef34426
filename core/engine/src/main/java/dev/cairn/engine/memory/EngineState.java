package dev.cairn.engine.memory;

import dev.cairn.engine.ColumnFamily;
import java.util.List;

/// The immutable contents of all column families at one moment.
record EngineState(Tree data, Tree lock, Tree write, Tree raft) {
  static final EngineState EMPTY = new EngineState(Tree.EMPTY, Tree.EMPTY, Tree.EMPTY, Tree.EMPTY);

  Tree of(ColumnFamily family) {
    return switch (family) {
      case DEFAULT -> data;
      case LOCK -> lock;
      case WRITE -> write;
      case RAFT -> raft;
    };
  }

  EngineState with(ColumnFamily family, Tree tree) {
    return switch (family) {
      case DEFAULT -> new EngineState(tree, lock, write, raft);
      case LOCK -> new EngineState(data, tree, write, raft);
      case WRITE -> new EngineState(data, lock, tree, raft);
      case RAFT -> new EngineState(data, lock, write, tree);
    };
  }

  EngineState without(ColumnFamily family, List<byte[]> keys) {
    Tree tree = of(family);
    for (byte[] key : keys) {
      tree = tree.delete(key);
    }
    return with(family, tree);
  }

  long bytes() {
    return data.bytes() + lock.bytes() + write.bytes() + raft.bytes();
  }
}
