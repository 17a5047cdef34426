package dev.cairn.store.command;

import dev.cairn.base.bytes.FieldReader;
import dev.cairn.base.format.UnknownFormatException;
import dev.cairn.engine.replicated.Epoch;
import dev.cairn.engine.replicated.Peer;
import dev.cairn.engine.replicated.Region;
import dev.cairn.raft.membership.MembershipChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The conf change command. It changes one peer directly, or several through a joint configuration
/// that is left automatically.
///
/// ```
/// data    = (nothing)                                  leaves the joint configuration
///         | confVer(8) count(4) change{count}
/// change  = kind(1) peer(8) store(8)                   kind: 0 add voter, 1 add learner, 2 remove
/// ```
///
/// Epoch: a single change raises conf_ver by 1. Entering a joint configuration raises it by the
/// number of changes, and leaving it by the number of joint roles resolved.
///
/// @param confVer the conf_ver that the change was proposed for
public record ChangePeers(long confVer, List<PeerChange> changes) {
  private static final int CHANGE_BYTES = 1 + 8 + 8;

  /// The change of one peer, given by peer id and store id.
  public record PeerChange(Kind kind, long peer, long store) {}

  /// The type of a peer change.
  public enum Kind {
    /// Adds a voter or promotes a learner.
    ADD_VOTER,
    /// Adds a learner or demotes a voter.
    ADD_LEARNER,
    /// Removes the peer.
    REMOVE
  }

  public ChangePeers {
    changes = List.copyOf(changes);
  }

  /// Encodes the log entry data.
  public byte[] encode() {
    var buffer = ByteBuffer.allocate(8 + 4 + CHANGE_BYTES * changes.size());
    buffer.putLong(confVer).putInt(changes.size());
    for (var change : changes) {
      buffer.put(code(change.kind())).putLong(change.peer()).putLong(change.store());
    }
    return buffer.array();
  }

  /// Decodes log entry data. Returns null for an entry that leaves a joint configuration.
  public static @Nullable ChangePeers decode(byte[] data) {
    if (data.length == 0) {
      return null;
    }
    var in = new FieldReader("conf change entry", data);
    long confVer = in.readLong();
    int count = in.readCount(CHANGE_BYTES);
    var changes = new ArrayList<PeerChange>(count);
    for (int i = 0; i < count; i++) {
      changes.add(new PeerChange(kind(in.readByte()), in.readLong(), in.readLong()));
    }
    return new ChangePeers(confVer, changes);
  }

  private static byte code(Kind kind) {
    return switch (kind) {
      case ADD_VOTER -> 0;
      case ADD_LEARNER -> 1;
      case REMOVE -> 2;
    };
  }

  private static Kind kind(byte code) {
    return switch (code) {
      case 0 -> Kind.ADD_VOTER;
      case 1 -> Kind.ADD_LEARNER;
      case 2 -> Kind.REMOVE;
      default -> throw new UnknownFormatException("conf change of unknown kind " + code);
    };
  }

  /// Converts to a Raft membership change, which has peer ids only.
  public MembershipChange toRaft() {
    return new MembershipChange(
        changes.stream()
            .map(change ->
                new MembershipChange.Change(
                    switch (change.kind()) {
                      case ADD_VOTER -> MembershipChange.Kind.ADD_VOTER;
                      case ADD_LEARNER -> MembershipChange.Kind.ADD_LEARNER;
                      case REMOVE -> MembershipChange.Kind.REMOVE;
                    },
                    change.peer()))
            .toList(),
        MembershipChange.Transition.AUTO);
  }

  /// Returns why the change is invalid for the Region, or null if it is valid.
  public @Nullable String validate(Region region) {
    if (confVer != region.epoch().confVer()) {
      return "proposed for conf_ver "
          + confVer
          + ", but the region is at "
          + region.epoch().confVer();
    }
    if (isJoint(region)) {
      return "region is in a joint configuration; retry when it has left it";
    }
    for (int i = 0; i < changes.size(); i++) {
      var error = validate(changes.get(i), region);
      error = error == null ? checkDuplicate(changes.get(i), changes.subList(0, i)) : error;
      if (error != null) {
        return error;
      }
    }
    var after = apply(region);
    if (after.peers().equals(region.peers())) {
      return "conf change has no effect";
    }
    // A joint configuration is recorded only in the peer roles, so it must change a voter to
    // survive a restart.
    return changes.size() > 1 && !isJoint(after)
        ? "a joint conf change must change a voter; propose these changes one at a time"
        : null;
  }

  private static boolean isJoint(Region region) {
    return region.peers().stream()
        .anyMatch(peer ->
            peer.role() == Peer.Role.INCOMING_VOTER || peer.role() == Peer.Role.DEMOTING_VOTER);
  }

  private @Nullable String validate(PeerChange change, Region region) {
    var existing = region.peer(change.peer());
    var onStore = region.peerOn(change.store());
    if (onStore != null && onStore.id() != change.peer()) {
      return "store " + change.store() + " already has peer " + onStore.id();
    }
    return switch (change.kind()) {
      case ADD_VOTER, ADD_LEARNER ->
          existing == null || existing.store() == change.store()
              ? null
              : "peer " + existing.id() + " is on store " + existing.store();
      case REMOVE ->
          changes.size() == 1 || (existing != null && existing.isLearner())
              ? null
              : "cannot remove a voter in a joint conf change; demote it first, then remove it";
    };
  }

  private static @Nullable String checkDuplicate(PeerChange change, List<PeerChange> earlier) {
    for (var other : earlier) {
      if (other.peer() == change.peer()) {
        return "duplicate change for peer " + change.peer();
      }
      if (other.store() == change.store()) {
        return "duplicate change for store " + change.store();
      }
    }
    return null;
  }

  /// Returns the Region with this change applied.
  public Region apply(Region region) {
    boolean joint = changes.size() > 1;
    var peers = new ArrayList<>(region.peers());
    for (var change : changes) {
      switch (change.kind()) {
        case ADD_VOTER ->
            setRole(peers, change, joint ? Peer.Role.INCOMING_VOTER : Peer.Role.VOTER);
        case ADD_LEARNER -> {
          var existing = region.peer(change.peer());
          boolean demotes = joint && existing != null && existing.role() == Peer.Role.VOTER;
          setRole(peers, change, demotes ? Peer.Role.DEMOTING_VOTER : Peer.Role.LEARNER);
        }
        case REMOVE -> peers.removeIf(peer -> peer.id() == change.peer());
      }
    }
    return withPeers(region, peers, changes.size());
  }

  private static void setRole(List<Peer> peers, PeerChange change, Peer.Role role) {
    for (int i = 0; i < peers.size(); i++) {
      if (peers.get(i).id() == change.peer()) {
        // Adding an existing voter keeps its role.
        boolean voterAlready =
            change.kind() == Kind.ADD_VOTER && peers.get(i).role() == Peer.Role.VOTER;
        peers.set(i, voterAlready ? peers.get(i) : peers.get(i).as(role));
        return;
      }
    }
    peers.add(new Peer(change.peer(), change.store(), role));
  }

  /// Returns the Region after it leaves its joint configuration.
  public static Region leaveJoint(Region region) {
    var peers = new ArrayList<Peer>();
    int resolved = 0;
    for (var peer : region.peers()) {
      switch (peer.role()) {
        case VOTER, LEARNER -> peers.add(peer);
        case INCOMING_VOTER -> {
          peers.add(peer.as(Peer.Role.VOTER));
          resolved++;
        }
        case DEMOTING_VOTER -> {
          peers.add(peer.as(Peer.Role.LEARNER));
          resolved++;
        }
      }
    }
    return withPeers(region, peers, resolved);
  }

  private static Region withPeers(Region region, List<Peer> peers, int confVerStep) {
    var epoch = region.epoch();
    return new Region(
        region.id(),
        region.range(),
        new Epoch(epoch.confVer() + confVerStep, epoch.version()),
        peers,
        region.flashback());
  }
}
