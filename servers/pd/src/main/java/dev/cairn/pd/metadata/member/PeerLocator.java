package dev.cairn.pd.metadata.member;

import dev.cairn.pd.metadata.member.PeerTable.Location;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the members by asking who is at each address that the metadata, the flags or another
/// member suggests. An address counts only once the member has answered there, so a stale one does
/// no harm. The answers also reveal whether this process must stop; see [Refusal].
///
/// Thread-safe, except that one thread at a time calls [#survey] and [#tick].
public final class PeerLocator {
  private static final Logger log = LoggerFactory.getLogger(PeerLocator.class);

  /// While every member is located, the other addresses are tried once in this many ticks.
  private static final int SEARCH_INTERVAL_TICKS = 10;

  private final Membership membership;
  private final long self;
  private final LongSupplier group;
  private final long incarnation;
  private final PeerHints hints;
  private final PeerProbe probe;
  private final PeerTable table = new PeerTable();
  private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
  private final Set<String> warnings = ConcurrentHashMap.newKeySet();
  private final Map<String, String> responders = new ConcurrentHashMap<>();
  private final CompletableFuture<Refusal> refusal = new CompletableFuture<>();
  private volatile boolean active;
  private volatile boolean startedEmpty;
  private volatile LongSupplier lastLogIndex = () -> Long.MAX_VALUE;
  private int ticks;

  /// `group` supplies the Raft group id, and `incarnation` is a random number other than 0.
  public PeerLocator(
      Membership membership,
      LongSupplier group,
      long incarnation,
      PeerHints hints,
      PeerProbe probe) {
    this.membership = membership;
    this.self = membership.self().id();
    this.group = group;
    this.incarnation = incarnation;
    this.hints = hints;
    this.probe = probe;
  }

  /// This process's greeting.
  public Greeting greeting() {
    return new Greeting(
        membership.firstClusterId(),
        group.getAsLong(),
        List.copyOf(membership.formerGroups().keySet()),
        self,
        incarnation,
        hints.own(),
        active);
  }

  /// Completes, on any thread, once this process must stop.
  public CompletionStage<Refusal> refusal() {
    return refusal.minimalCompletionStage();
  }

  /// Tries every address, and then those that the answers name. Blocks. Returns why this process
  /// must not start, if it must not.
  public Optional<Refusal> survey() {
    var first = searchAddresses();
    var calls = new ArrayList<>(first.stream().map(this::greet).toList());
    hints.clients().forEach(client -> calls.add(greetThrough(client)));
    calls.forEach(CompletableFuture::join);
    var second = searchAddresses();
    second.removeAll(first);
    second.stream().map(this::greet).toList().forEach(CompletableFuture::join);
    return Optional.ofNullable(refusal.getNow(null));
  }

  /// The names of the other members that answered before [#activate], by address.
  public Map<String, String> responders() {
    return new TreeMap<>(responders);
  }

  /// Records that this is an initial member that has never voted or received an entry, as far as
  /// its data directory shows. Call it before the peer port opens.
  public void markEmpty() {
    startedEmpty = true;
  }

  /// Compares this member's log with what the others know of it. Call it before [#survey].
  public void checkLog(LongSupplier lastIndex) {
    lastLogIndex = lastIndex;
  }

  /// Lets the other members use this process from now on.
  public void activate() {
    active = true;
  }

  /// Checks the known locations and searches for missing members. Call about once a second.
  public void tick() {
    ticks++;
    var missing =
        membership.allMembers().stream()
            .filter(member -> member.id() != self || !hints.own().isEmpty())
            .filter(member -> !isLocated(member.id()))
            .toList();
    boolean due = ticks % SEARCH_INTERVAL_TICKS == 0;
    boolean search = due || !missing.isEmpty();
    var addresses = search ? searchAddresses() : new TreeSet<String>();
    table.locations().forEach(location -> addresses.add(location.address()));
    if (due) {
      membership.formerGroups().values().forEach(addresses::addAll);
      missing.forEach(this::warnMissing);
    }
    addresses.forEach(this::greetUnlessInFlight);
    if (!missing.isEmpty()) {
      hints.clients().stream()
          .filter(inFlight::add)
          .forEach(client -> release(client, greetThrough(client)));
    }
  }

  private Set<String> searchAddresses() {
    var addresses = new TreeSet<>(hints.peers());
    addresses.addAll(hints.own());
    for (var member : membership.allMembers()) {
      member.peerAddress().ifPresent(addresses::add);
      addresses.addAll(table.candidates(member.id()));
    }
    return addresses;
  }

  private void greetUnlessInFlight(String address) {
    if (inFlight.add(address)) {
      release(address, greet(address));
    }
  }

  private void release(String address, CompletableFuture<Void> call) {
    var _ = call.whenComplete((_, _) -> inFlight.remove(address));
  }

  private CompletableFuture<Void> greetThrough(String clientAddress) {
    return probe
        .peerAddresses(clientAddress)
        .thenCompose(found ->
            CompletableFuture.allOf(
                found.stream().map(this::greet).toArray(CompletableFuture<?>[]::new)));
  }

  private CompletableFuture<Void> greet(String address) {
    return probe
        .greet(address, greeting())
        .thenAccept(answer ->
            answer.ifPresentOrElse(found -> onAnswer(address, found), () -> table.clear(address)));
  }

  private void onAnswer(String address, PeerAnswer answer) {
    var own = greeting();
    var other = answer.greeting();
    boolean isRecorded = address.equals(recordedAddress(other.member()));
    if (!isPeer(own, other, isRecorded)) {
      table.clear(address);
      onStranger(address, own, answer);
    } else if (own.isDuplicatedBy(other)) {
      table.clear(address);
      // Of two starting processes, and of two running ones, the one at the recorded address stays.
      if (active ? other.active() && isRecorded : other.active() || isRecorded) {
        refusal.complete(new Refusal.Duplicate(address));
      }
    } else if (!answer.duplicateAddress().isEmpty()) {
      refusal.complete(new Refusal.Duplicate(answer.duplicateAddress()));
    } else {
      checkNotWiped(answer);
      checkNotRestored(answer);
      onPeer(new Location(address, answer), isRecorded);
    }
  }

  /// The leader records a member's client URLs once it has run. So a record that this process
  /// cannot have caused belongs to an earlier one, whose votes and entries are lost.
  private void checkNotWiped(PeerAnswer answer) {
    var other = answer.greeting();
    boolean isRecordOlder = !active || !other.active();
    boolean isRecorded =
        answer.others().stream()
            .anyMatch(member -> member.id() == self && !member.clientUrls().isEmpty());
    if (startedEmpty
        && isRecordOlder
        && isRecorded
        && other.group() == group.getAsLong()
        && membership.clusterId() == 0) {
      refusal.complete(new Refusal.Wiped(answer.self().name()));
    }
  }

  /// A committed entry is never replaced, so the log can end before one only if data was lost.
  private void checkNotRestored(PeerAnswer answer) {
    long last = lastLogIndex.getAsLong();
    if (last < answer.acknowledgedIndex()) {
      refusal.complete(
          new Refusal.Restored(answer.self().name(), last, answer.acknowledgedIndex()));
    }
  }

  /// A process that names no cluster may belong to a new one with the same ids, so it is trusted
  /// only where the metadata expects it.
  private boolean isPeer(Greeting own, Greeting other, boolean isRecorded) {
    return own.sharesGroupWith(other) && (other.cluster() != 0 || own.cluster() == 0 || isRecorded);
  }

  private void onPeer(Location location, boolean isRecorded) {
    var answer = location.answer();
    long member = answer.greeting().member();
    if (!active && member != self) {
      responders.put(location.address(), answer.self().name());
    }
    if (answer.greeting().active() || member == self) {
      table.put(location, isRecorded);
      table.announce(answer.greeting());
    } else {
      table.clear(location.address());
    }
    if (member != self) {
      for (var other : answer.others()) {
        other.peerAddress().ifPresent(address -> table.report(other.id(), address));
      }
    }
  }

  private void onStranger(String address, Greeting own, PeerAnswer answer) {
    var other = answer.greeting();
    if (own.isSupersededBy(other)) {
      refusal.complete(new Refusal.Superseded());
    } else if (other.isSupersededBy(own)) {
      warnOnce(
          address, "a member from before --force-new-cluster has returned and is told to stop");
    } else if (own.cluster() != 0 && own.cluster() == other.cluster()) {
      warnOnce(
          address,
          "a second PD cluster runs with this cluster id, and timestamps may repeat; stop one of the two at once");
    } else {
      warnOnce(
          address,
          "a PD of another cluster answers at this address, which is not used; check --initial-cluster and --data-dir");
    }
  }

  private void warnMissing(Member member) {
    warnOnce(
        member.peerAddress().orElse(""),
        "PD '%s' answers at no known address; if it has moved, list its peer URL in --initial-cluster"
            .formatted(member.name()));
  }

  private void warnOnce(String address, String message) {
    if (warnings.add(address + " " + message)) {
      log.atWarn().addKeyValue("address", address).log(message);
    }
  }

  /// Handles another process's greeting. Completes with the address of a running process that has
  /// the caller's member id, or with an empty string.
  public CompletableFuture<String> onGreeting(Greeting caller) {
    var own = greeting();
    if (own.isSupersededBy(caller)) {
      refusal.complete(new Refusal.Superseded());
    }
    var known = table.location(caller.member());
    if (!own.sharesGroupWith(caller)
        || caller.member() == self
        || (known != null && known.incarnation() == caller.incarnation())) {
      return CompletableFuture.completedFuture("");
    }
    var address = known == null ? recordedAddress(caller.member()) : known.address();
    var occupant =
        address == null
            ? CompletableFuture.completedFuture(Optional.<PeerAnswer>empty())
            : probe.identify(address);
    return occupant.thenApply(answer -> {
      answer.ifPresent(this::checkNotWiped);
      var other = answer.map(PeerAnswer::greeting).orElse(caller);
      if (address != null && other.active() && caller.isDuplicatedBy(other)) {
        warnOnce(
            address, "a copy of the data directory of this member was started, and is refused");
        return address;
      }
      if (caller.cluster() == own.cluster()) {
        table.announce(caller);
        if (caller.active()) {
          caller.addresses().forEach(this::greetUnlessInFlight);
        }
      }
      return "";
    });
  }

  private @Nullable String recordedAddress(long member) {
    var recorded = membership.find(member);
    return recorded == null ? null : recorded.peerAddress().orElse(null);
  }

  /// Whether the member answered when it was last asked.
  public boolean isLocated(long member) {
    return table.location(member) != null;
  }

  /// The best known peer address of a member, or null. A member that joined while this one was down
  /// may now be the leader, and needs a response before the log can supply its address.
  public @Nullable String address(long member) {
    var location = table.location(member);
    var address = location == null ? recordedAddress(member) : location.address();
    return address == null ? table.reported(member) : address;
  }

  /// The located members' own records, each with the peer URL at which it answered.
  public List<Member> located(String scheme) {
    return table.locations().stream()
        .map(at -> at.answer().self().withPeerUrls(List.of(scheme + "://" + at.address())))
        .toList();
  }
}
