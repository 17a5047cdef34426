package dev.cairn.sim.fault;

import java.util.Locale;

/// The kinds of fault. Add new ones at the end: a plan draws random numbers in declaration order,
/// and regression seeds must keep their plans.
public enum FaultKind {
  /// Often strikes in the middle of a write.
  KILL("a store is killed and restarted"),
  /// Unsynced data is lost or torn.
  POWER("one store's machine, or all of them, loses power"),
  RESTART("a store is shut down gracefully and restarted"),
  PD_KILL("a PD member is killed and restarted"),
  /// Models a long JVM pause.
  PAUSE("a process is paused for up to 12 s"),
  STALL("a store's threads stall at random points"),
  PARTITION("the network is partitioned into two groups"),
  ONE_WAY("a machine cannot send, or cannot receive"),
  /// All other links keep working.
  PARTIAL("the link between two stores is cut"),
  LOSS("messages are dropped"),
  DUPLICATE("messages between stores are duplicated"),
  REORDER("messages between stores are reordered"),
  SLOW_LINK("a machine's messages are delayed by up to 0.5 s"),
  SLOW_DISK("a disk syncs slowly"),
  HUNG_DISK("a disk's syncs hang for a while"),
  FAILED_SYNC("syncs of a store's disk fail"),
  FULL_DISK("a store's disk is full for a while"),
  BIT_FLIP("a bit is flipped in one of a store's files"),
  LYING_DISK("a disk acknowledges syncs without performing them", false),
  DRIFT("clocks run up to 2 % fast or slow"),
  LEAP("a monotonic clock jumps forward"),
  WALL_CLOCK("a wall clock is set forward or back"),
  TRANSFER("Region leaders are transferred"),
  MEMBERSHIP("conf changes add, promote and replace peers, some by joint consensus"),
  REPLICAS("PD's max-replicas setting changes"),
  OFFLINE("a store is taken offline, drained, and rejoins as a new store"),
  WIPE("a store loses its data and rejoins as a new store"),
  SPLIT("Regions are split at up to three keys"),
  MERGE("Regions are merged into their neighbours"),
  /// The checksums must be equal.
  CHECKSUM("a Region's peers compute checksums of their data"),
  SCATTER("a client asks PD to scatter a Region"),
  PD_MEMBER("a PD member is removed and rejoins as a new member"),
  PD_POWER("one PD member, or all of them, loses power"),
  PD_CUT("a PD member is cut off from the other members, or from all machines"),
  SHUFFLE("PD's schedulers shuffle leaders and replicas"),
  SPLIT_WISH("a client asks PD to split a Region in half, even if it is too small"),
  /// Slow enough for a read to overlap the removal of its peer.
  SLOW_READ("reads from a store's engine snapshots are slow"),
  /// One disk hangs for longer than a failover may take.
  IO_HANG(
      "a store's syncs or reads hang for 12 to 16 s, often with a configuration change pending"),
  /// Unlike after a crash, the store may go on serving reads under its lease.
  RESET("a store's connections with the other stores are reset and refused while it runs");

  private final String description;
  private final boolean onByDefault;

  FaultKind(String description) {
    this(description, true);
  }

  FaultKind(String description, boolean onByDefault) {
    this.description = description;
    this.onByDefault = onByDefault;
  }

  /// The description that `cairn sim --list` prints.
  public String description() {
    return description;
  }

  /// Whether a random plan may include it.
  public boolean isOnByDefault() {
    return onByDefault;
  }

  /// The name on the command line, such as `one-way`.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
