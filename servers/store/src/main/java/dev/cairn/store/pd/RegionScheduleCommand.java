package dev.cairn.store.pd;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.store.command.ChangePeers;
import java.util.List;

/// A scheduling command from PD to a Region's leader.
public sealed interface RegionScheduleCommand {
  /// The Region id.
  long region();

  /// The epoch that PD issued the command for.
  Epoch epoch();

  /// Changes the peers; several changes go through a joint configuration.
  record ConfChange(long region, Epoch epoch, List<ChangePeers.PeerChange> changes)
      implements RegionScheduleCommand {
    public ConfChange {
      changes = List.copyOf(changes);
    }
  }

  /// Merges the Region into the adjacent `target`, given as PD knows it.
  record Merge(long region, Epoch epoch, Region target) implements RegionScheduleCommand {}

  /// Transfers leadership to `target`.
  record TransferLeader(long region, Epoch epoch, Peer target) implements RegionScheduleCommand {}

  /// Splits the Region at `keys`, or roughly in half if there are none.
  record Split(long region, Epoch epoch, List<Key> keys) implements RegionScheduleCommand {
    public Split {
      keys = List.copyOf(keys);
    }
  }
}
