package dev.cairn.engine.replicated;

import dev.cairn.base.bytes.Key;
import dev.cairn.base.format.FormatLevel;
import dev.cairn.base.format.TikvErrorTexts;
import dev.cairn.engine.CorruptDataException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Why a Region did not serve a request. The request had no effect, except possibly after
/// [Undetermined], or for a split after [StaleCommand]. See docs/reference/errors.md.
public sealed interface RegionError {
  /// The error text. Some clients match on parts of it.
  String message();

  /// The request was meant for another store.
  record StoreNotMatch(long requested, long actual) implements RegionError {
    @Override
    public String message() {
      return "store not match: request is for store " + requested + ", this is store " + actual;
    }
  }

  /// This store has no peer of that Region.
  record RegionNotFound(long region) implements RegionError {
    @Override
    public String message() {
      return "region " + region + " not found";
    }
  }

  /// The request names a different peer than the one on this store.
  record PeerNotMatch(long region, long requested, long actual) implements RegionError {
    @Override
    public String message() {
      return "mismatch peer id: request is for peer "
          + requested
          + " of region "
          + region
          + ", but this store has peer "
          + actual;
    }
  }

  /// This peer is not the leader. `leader` is the current leader, if known.
  record NotLeader(long region, @Nullable Peer leader) implements RegionError {
    @Override
    public String message() {
      return "region "
          + region
          + ": this peer is not the leader, "
          + (leader == null ? "leader may be None" : "peer " + leader.id() + " is the leader");
    }
  }

  /// A majority of the Region's voters is unreachable, so no leader can be elected.
  record NoQuorum(long region, String reason) implements RegionError {
    @Override
    public String message() {
      return "region " + region + " has lost its quorum: " + reason;
    }
  }

  /// The peer has no data yet and is waiting for a snapshot.
  record NotInitialized(long region) implements RegionError {
    @Override
    public String message() {
      return "region " + region + " not initialized yet";
    }
  }

  /// The request's term is stale, or leadership changed while the request was in progress. A write
  /// has not taken effect and never will.
  record StaleCommand() implements RegionError {
    @Override
    public String message() {
      return "stale command: leadership changed while the request was in progress";
    }
  }

  /// The request's epoch is not the Region's. `current` are the Regions that cover its range.
  record EpochNotMatch(List<Region> current) implements RegionError {
    public EpochNotMatch {
      current = List.copyOf(current);
    }

    @Override
    public String message() {
      return "epoch not match, current regions: " + current;
    }
  }

  /// A key lies outside the Region.
  record KeyNotInRegion(Key key, Region region) implements RegionError {
    @Override
    public String message() {
      return "key " + key + " is not in region " + region.id() + " " + region.range();
    }
  }

  /// The split request is invalid.
  record BadSplit(String reason) implements RegionError {
    @Override
    public String message() {
      return reason;
    }
  }

  /// The write exceeds the maximum size of a Raft entry.
  record EntryTooLarge(long region, long sizeBytes, long limitBytes) implements RegionError {
    @Override
    public String message() {
      return "raft entry is too large: region "
          + region
          + ", "
          + sizeBytes
          + " bytes, limit "
          + limitBytes
          + "; use smaller writes";
    }
  }

  /// The response would exceed the maximum size.
  record ResponseTooLarge(long region, long limitBytes) implements RegionError {
    @Override
    public String message() {
      return "the response of region "
          + region
          + " would exceed "
          + limitBytes
          + " bytes; request less data at a time";
    }
  }

  /// The request would need more memory than the store gives to one.
  record RequestTooLarge(long region, long limitBytes) implements RegionError {
    @Override
    public String message() {
      return "the request to region "
          + region
          + " would need more than "
          + limitBytes
          + " bytes of memory; use fewer keys at a time";
    }
  }

  /// A reverse scan without an upper bound began in a Region other than the last, so it would miss
  /// keys.
  record OpenReverseScan(long region) implements RegionError {
    @Override
    public String message() {
      return "a reverse scan without an upper bound must begin in the last region, but the client sent it to region "
          + region
          + "; give the scan an upper bound";
    }
  }

  /// The leader dropped the proposal, for example during a leader transfer. The write did not
  /// happen.
  record ProposalDropped(String reason) implements RegionError {
    @Override
    public String message() {
      return TikvErrorTexts.PROPOSAL_DROPPED + ": " + reason;
    }
  }

  /// The store is overloaded; retry after `backoffMillis`. Queued work will take about
  /// `estimatedWaitMillis`.
  record ServerBusy(String reason, long backoffMillis, long estimatedWaitMillis)
      implements RegionError {
    private static final long CORRUPTION_BACKOFF_MILLIS = 200;
    private static final long FORMAT_BACKOFF_MILLIS = 500;

    /// For a request whose deadline passed before it had any effect. client-go matches the reason.
    public static final ServerBusy DEADLINE_EXCEEDED = new ServerBusy("deadline is exceeded", 100);

    /// For a read that met a corrupt file. A retry reaches a healthy replica once PD has moved the
    /// leader.
    public static ServerBusy of(CorruptDataException corrupt) {
      return new ServerBusy(
          "the data file " + corrupt.file() + " of this replica is corrupt",
          CORRUPTION_BACKOFF_MILLIS);
    }

    /// For a request that needs a format level to which the cluster is still rising.
    public static ServerBusy awaiting(FormatLevel level) {
      return new ServerBusy(
          "waiting for all members to activate format level "
              + level
              + "; see cairn ctl format-level",
          FORMAT_BACKOFF_MILLIS,
          0);
    }

    /// For callers without a wait estimate: uses the backoff as the estimate.
    public ServerBusy(String reason, long backoffMillis) {
      this(reason, backoffMillis, backoffMillis);
    }

    @Override
    public String message() {
      return "server is busy: " + reason;
    }
  }

  /// The disks of `stores` are full.
  record DiskFull(List<Long> stores, String reason) implements RegionError {
    public DiskFull {
      stores = List.copyOf(stores);
    }

    @Override
    public String message() {
      return reason;
    }
  }

  /// The read index could not be confirmed with a quorum. Retrying is safe.
  record ReadIndexNotReady(long region, String reason) implements RegionError {
    @Override
    public String message() {
      return "read index of region " + region + " is not ready: " + reason;
    }
  }

  /// The leader's [ReadGuard] blocked a follower read.
  ///
  /// @param why the guard's encoded reason
  @SuppressWarnings("ArrayRecordComponent") // only copied into a response
  record ReadHeld(long region, byte[] why) implements RegionError {
    @Override
    public String message() {
      return "a read of region " + region + " is blocked by a pending write on the leader";
    }
  }

  /// A stale read's timestamp is above this replica's safe ts.
  ///
  /// @param known the safe ts, 0 if there is none yet
  record DataNotReady(long region, long peer, long known) implements RegionError {
    @Override
    public String message() {
      return "data of region %d is not ready on peer %d, whose safe ts is %s"
          .formatted(region, peer, Long.toUnsignedString(known));
    }
  }

  /// The Region is in the flashback that started at `startTs`.
  record FlashbackInProgress(long region, long startTs) implements RegionError {
    @Override
    public String message() {
      return "region %d is in the flashback that began at %s"
          .formatted(region, Long.toUnsignedString(startTs));
    }
  }

  /// The request belongs to a flashback that the Region is not in.
  record FlashbackNotPrepared(long region) implements RegionError {
    @Override
    public String message() {
      return "region " + region + " was not prepared for this flashback";
    }
  }

  /// The Region is being merged into `target`; retry. client-java does not know this error, but
  /// retries on the first words of the message.
  record Merging(long region, long target) implements RegionError {
    @Override
    public String message() {
      return "Raft ProposalDropped: region %d is being merged into region %d"
          .formatted(region, target);
    }
  }

  /// The write was proposed, but this peer cannot know whether it will be committed.
  record Undetermined(String reason) implements RegionError {
    @Override
    public String message() {
      return "undetermined: " + reason;
    }
  }
}
