package dev.cairn.store.peer;

import dev.cairn.base.bytes.Key;
import dev.cairn.engine.replicated.ReadIntent;
import dev.cairn.engine.replicated.ReadOutcome;
import dev.cairn.engine.replicated.Region;
import dev.cairn.engine.replicated.WriteListener;
import dev.cairn.multiraft.apply.ApplyTask;
import dev.cairn.multiraft.transport.GroupStamp;
import dev.cairn.store.command.CommitMerge;
import dev.cairn.store.region.PeerState;
import dev.cairn.store.region.RegionSize;
import dev.cairn.store.report.NewIds;
import dev.cairn.store.report.RegionOrder;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a peer finds in its mailbox besides Raft's mail.
public sealed interface PeerCommand {
  /// Replicate this.
  record Write(WriteRequest request) implements PeerCommand {}

  /// Say when a read is linearizable. `version` is the epoch's version it was accepted under;
  /// `intent` what another leader is to know of it, if anything.
  record Read(long version, @Nullable ReadIntent intent, Consumer<ReadOutcome> ready)
      implements PeerCommand {}

  /// The leader's store lets a read wait that it was asked about.
  @SuppressWarnings("ArrayRecordComponent") // read once, into an answer
  record ReadHeld(long read, byte[] why) implements PeerCommand {}

  /// Let every peer of the Region take a checksum of its data at the same place of the log.
  record Checksum(WriteListener done) implements PeerCommand {}

  /// Divide the Region at these keys; `version` is the epoch's version they were chosen under.
  record Split(long version, List<Key> keys, Consumer<SplitOutcome> done) implements PeerCommand {}

  /// How large the Region is under that version, the keys at which it is too large to stay whole,
  /// and those of its buckets, none if it is too small for them.
  record Sized(long version, RegionSize size, List<Key> cuts, List<Key> buckets)
      implements PeerCommand {}

  /// The Region may be smaller than when it was measured.
  record SizeUnknown() implements PeerCommand {}

  /// The store's Raft log is too large, and this Region's entries are among the oldest.
  record ShortenLog() implements PeerCommand {}

  /// PD has given ids for the Regions that shall come of that.
  record SplitIds(long version, List<Key> keys, List<NewIds> ids, Consumer<SplitOutcome> done)
      implements PeerCommand {}

  /// A split is applied and durable: these are the Regions it has left, this peer's among them, and
  /// the new ones that begin here.
  record Divided(long index, long term, List<Region> all, List<Region> born)
      implements PeerCommand {}

  /// The Region that this peer waits for, without data so far, has been made here by a split.
  record BornAgain(Region region, boolean campaign) implements PeerCommand {}

  /// The beginning of a merge is applied, which makes this peer's Region the source of it.
  record MergePrepared(long index, PeerState state) implements PeerCommand {}

  /// A flashback has begun or ended, as `region` tells. Once that is in force here, `resume` goes
  /// on with what lies behind it, and whoever waits is answered.
  record FlashbackApplied(long index, Region region, ApplyTask resume, List<WriteListener> waiting)
      implements PeerCommand {}

  /// From a peer of the source on this store: propose this, if this peer leads the target.
  record OfferMerge(CommitMerge commit) implements PeerCommand {}

  /// Applying has come to this, for which the source's peer on this store must hand itself over.
  record AwaitSource(CommitMerge commit) implements PeerCommand {}

  /// From the target's peer on this store: hand yourself over once all of this is applied.
  record HandOver(CommitMerge commit, long target) implements PeerCommand {}

  /// The source's peer on this store has ended so: its data is the target's.
  record SourceEnded(PeerState source) implements PeerCommand {}

  /// The Region has taken over `source`, and reaches further now.
  record Merged(long index, PeerState state, Region source) implements PeerCommand {}

  /// This peer's Region is a part of that one elsewhere, which was under this epoch then.
  record MergedElsewhere(long target, GroupStamp stamp) implements PeerCommand {}

  /// What PD knows of that one.
  record MergedInPlacement(GroupStamp stamp, Optional<Region> target) implements PeerCommand {}

  /// A snapshot has come that holds this peer's Region as a part of another one: stand still, for
  /// it replaces this peer's data too.
  record GiveWay() implements PeerCommand {}

  /// What PD knows of the Region that this one is to be merged into.
  record TargetInPlacement(Optional<Region> target) implements PeerCommand {}

  /// PD wants something.
  record Order(RegionOrder order) implements PeerCommand {}

  /// Those stores are lost for good, and with them the Region's quorum: decide without them.
  record DecideWithout(Set<Long> stores) implements PeerCommand {
    public DecideWithout {
      stores = Set.copyOf(stores);
    }
  }

  /// Report to PD, if this peer leads.
  record Report() implements PeerCommand {}

  /// Ask the leader whether this peer still belongs to the Region, if it rests.
  record CheckWithLeader() implements PeerCommand {}

  /// Stand for election now: this peer is the only voter.
  record Campaign() implements PeerCommand {}

  /// The data of this peer, which was removed, is gone.
  record DataGone() implements PeerCommand {}

  /// Give leadership to another voter, if there is one to take it.
  record StepAside() implements PeerCommand {}

  /// This store's disk is degraded: transfer the leadership to a healthier store.
  record EvictLeader() implements PeerCommand {}

  /// The engine has flushed the Region's log up to `index`.
  ///
  /// @param urgent whether to ask for a flush if that is not far enough
  record DurablyApplied(long index, boolean urgent) implements PeerCommand {}

  /// This peer removed itself when it led, and a quorum of the others knows.
  record Leave() implements PeerCommand {}

  /// Somebody who knows a newer Region says that this peer was removed.
  record Removed(GroupStamp stamp) implements PeerCommand {}

  /// What PD knows of the Region, asked for because no leader has been heard of.
  record PlacementSays(Optional<Region> region) implements PeerCommand {}
}
