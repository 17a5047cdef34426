package dev.cairn.tools.replicate;

import dev.cairn.client.error.RejectedException;
import dev.cairn.tools.fence.WriteFence;
import dev.cairn.tools.fence.WriteFenceException;
import dev.cairn.tools.io.ErrorLine;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One command's right to write to the standby: a fence with a token that no other command has. It
/// ends when another command replaces the fence.
///
/// @param fence not set if the standby cannot be fenced
/// @param unconfirmed names the servers that may still accept an earlier token; empty if none does
record Claim(FenceSlot slot, Fence fence, String unconfirmed) {
  /// Replaces the fence `seen`. Empty if another command has changed it first.
  ///
  /// @param requireStandby throws if the site must not be fenced. An absent fence has no version,
  ///   so this is checked again after a new one is set.
  static Optional<Claim> take(Site standby, Fence seen, FenceNote note, Runnable requireStandby) {
    var slot = standby.fence();
    requireReplaceable(seen, note, slot);
    requireStandby.run();
    Optional<Claim> claim;
    try {
      if (!seen.isSet()) {
        // Fails if a server would ignore the fence.
        var _ = slot.confirm();
      }
      claim = slot.replace(seen, note).map(set -> new Claim(slot, set, slot.confirm().orElse("")));
    } catch (WriteFenceException e) {
      return Optional.of(withoutFence(standby, seen, e));
    }
    if (claim.isPresent() && !seen.isSet()) {
      claim.get().keepOnlyIf(requireStandby);
    }
    claim.ifPresent(Claim::removeKeyspaceFences);
    return claim;
  }

  /// A claim without a fence, if the standby is one unfenced keyspace with raw keys that no
  /// replicator has written. A fence would stop the programs that write them.
  static Optional<Claim> besideOwnRawKeys(
      Site standby, Fence seen, Map<String, ReplicationState> states) {
    boolean isUnfenced = !seen.isSet() && seen.others().isEmpty() && seen.unavailable().isEmpty();
    boolean isForeign =
        states.values().stream().allMatch(state -> state.coverage().raw() == Coverage.Raw.FOREIGN);
    if (!isUnfenced || !isForeign || standby.hasAllKeyspaces()) {
      return Optional.empty();
    }
    return StandbyChecks.describeOwnRawKeys(standby, standby.keyspace())
        .map(reason -> new Claim(standby.fence(), new Fence(null, List.of(), reason), ""));
  }

  private static void requireReplaceable(Fence seen, FenceNote note, FenceSlot slot) {
    if (seen.isUnderClusterFence()) {
      throw new RejectedException(
          "the whole cluster of --to has a write fence; if it is a standby, run the command without --keyspace",
          null);
    }
    if (seen.has(WriteFence.Reason.CUT_OVER) && note.phase() != FenceNote.Phase.CHOSEN_BY_FORCE) {
      throw new RejectedException(
          "the cluster of --to is no standby, but the primary of a cut-over. If that is unfinished, run it again. Otherwise save its data, run '%s', and empty it"
              .formatted(slot.removal()),
          null);
    }
    if (!seen.others().stream().allMatch(Claim::isPlainStandby)) {
      throw new RejectedException(
          "a keyspace of --to has the write fence of a cut-over; see 'cairn ctl fence'", null);
    }
  }

  private static boolean isPlainStandby(WriteFence fence) {
    var note = FenceNote.decode(fence.note());
    return fence.reason() == WriteFence.Reason.STANDBY
        && (note == null || !note.phase().isChosen());
  }

  private static Claim withoutFence(Site standby, Fence seen, WriteFenceException cause) {
    var slot = standby.fence();
    if (seen.isSet() || slot.read().isSet()) {
      throw new RejectedException(
          "cannot take over the standby's write fence: " + ErrorLine.of(cause), cause);
    }
    if (standby.hasAllKeyspaces()) {
      throw new RejectedException(
          "cannot fence the standby, which following all keyspaces needs: %s. Or run one command for each --keyspace"
              .formatted(ErrorLine.of(cause)),
          cause);
    }
    return new Claim(slot, new Fence(null, List.of(), ErrorLine.of(cause)), "");
  }

  private void keepOnlyIf(Runnable requireStandby) {
    try {
      requireStandby.run();
    } catch (RejectedException e) {
      if (slot.remove(fence)) {
        var _ = slot.confirm();
      }
      throw e;
    }
  }

  /// A write must pass both fences, so the cluster's takes the place of those of its keyspaces.
  private void removeKeyspaceFences() {
    if (!fence.others().isEmpty()) {
      fence.others().forEach(slot.fences()::remove);
      var _ = slot.confirm();
    }
  }

  boolean isFenced() {
    return fence.isSet();
  }

  /// Asks PD.
  boolean isCurrent() {
    var current = slot.read();
    return current.isSameAs(fence) && !current.isUnderClusterFence();
  }

  /// Throws [RejectedException] unless it is current.
  void requireCurrent() {
    if (!isCurrent()) {
      throw lost();
    }
  }

  static RejectedException lost() {
    return new RejectedException(
        "another command has taken over the standby, as a replicator does when this one stops writing",
        null);
  }

  /// What the operator must know about the fence.
  Optional<String> caveat() {
    if (!isFenced()) {
      return Optional.of(
          "the standby accepts other writers, and raw keys are not copied, since it cannot be fenced: "
              + fence.unavailable());
    }
    return unconfirmed.isEmpty()
        ? Optional.empty()
        : Optional.of("the standby may accept other writers: " + unconfirmed);
  }
}
