package dev.cairn.pd.roster;

import dev.cairn.base.env.Dice;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.member.Member;
import dev.cairn.pd.member.Membership;
import dev.cairn.pd.meta.MetaBatch;
import dev.cairn.pd.meta.MetaKeys;
import dev.cairn.pd.replica.Council;
import dev.cairn.pd.replica.Enrolment;
import dev.cairn.pd.roster.RosterException.Reason;
import dev.cairn.raft.membership.MembershipChange.Kind;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds, promotes, updates and removes PD members, and transfers leadership. All changes to member
/// records are serialized here so that none overwrites another.
///
/// ```
/// (new) -> learner -> voter -> removed       a removed id is never reused
///             `------------------^
/// ```
///
/// A member joins as a learner and is promoted once it has caught up, so a slow joiner cannot stall
/// the quorum.
///
/// Thread-safe. Methods block until the change is applied locally. They throw [RosterException] if
/// it is rejected and [CairnException] (PD_NOT_LEADING) once the term has ended.
public final class Roster {
  private static final Logger log = LoggerFactory.getLogger(Roster.class);
  private static final long ID_MASK = Long.MAX_VALUE;

  private final Council council;
  private final Membership membership;
  private final Dice dice;

  /// `dice` generates member ids.
  public Roster(Council council, Membership membership, Dice dice) {
    this.council = council;
    this.membership = membership;
    this.dice = dice;
  }

  // Joining

  /// Adds a joining member as a learner. A learner that joins again has lost its data or the
  /// response, and is replaced.
  public synchronized Enrolment join(String name, List<String> peerUrls) {
    if (name.isBlank()) {
      throw refusal(Reason.TAKEN, "a joining member needs a name: set --name");
    }
    checkFree(name, peerUrls);
    long id = 0;
    for (var learner : membership.learners()) {
      boolean sameAddress = meet(learner.peerUrls(), peerUrls);
      boolean sameName = learner.name().equals(name);
      if (learner.name().isEmpty() && sameAddress) {
        id = learner.id();
        update(id, one -> one.withName(name));
      } else if (sameName && (sameAddress || !isAlive(learner))) {
        dismiss(learner);
      } else if (sameName || sameAddress) {
        throw taken(learner, "is already joining");
      }
    }
    if (id == 0) {
      id = add(name, peerUrls).id();
    }
    return new Enrolment(council.group(), id, membership.members(), membership.learners());
  }

  /// Adds a learner that will be started later with `--join` and these peer URLs.
  public synchronized Member announce(List<String> peerUrls) {
    checkFree("", peerUrls);
    for (var learner : membership.learners()) {
      if (meet(learner.peerUrls(), peerUrls)) {
        throw taken(learner, "is already joining");
      }
    }
    return add("", peerUrls);
  }

  private void checkFree(String name, List<String> peerUrls) {
    checkAddresses(peerUrls);
    for (var member : membership.members()) {
      if (member.peerUrls().isEmpty()) {
        throw refusal(
            Reason.ADDRESS,
            "PD '%s' is standalone and has no peer URL: restart it with --peer-urls"
                .formatted(member.name()));
      }
      if (member.name().equals(name) || meet(member.peerUrls(), peerUrls)) {
        throw taken(member, "is already a member");
      }
    }
  }

  private void checkAddresses(List<String> peerUrls) {
    if (peerUrls.isEmpty() || !peerUrls.stream().allMatch(Roster::isReachable)) {
      throw refusal(
          Reason.ADDRESS,
          "a member needs a peer URL of the form http://host:port (--peer-urls), not " + peerUrls);
    }
  }

  /// A malformed URL would crash the leader when it tries to connect.
  private static boolean isReachable(String url) {
    try {
      var uri = new URI(url);
      return "http".equals(uri.getScheme()) && uri.getHost() != null && uri.getPort() > 0;
    } catch (URISyntaxException _) {
      return false;
    }
  }

  private RuntimeException taken(Member by, String as) {
    return refusal(
        Reason.TAKEN,
        "PD '%s' at %s %s; if its data is lost, remove it first: cairn ctl member delete id %d"
            .formatted(by.name(), String.join(",", by.peerUrls()), as, by.id()));
  }

  private static boolean meet(List<String> some, List<String> others) {
    return !Collections.disjoint(some, others);
  }

  private Member add(String name, List<String> peerUrls) {
    long id = Math.max(1, dice.nextLong() & ID_MASK);
    var member = new Member(id, name, peerUrls);
    council.apply(Kind.ADD_LEARNER, id, new MetaBatch().put(MetaKeys.learner(id), member.encode()));
    tell(member, "PD member added as learner");
    return member;
  }

  /// Promotes a learner to voter. [#tick] also does this automatically.
  public synchronized void promote(long id) {
    var learner =
        membership.learners().stream().filter(one -> one.id() == id).findFirst().orElse(null);
    if (learner == null) {
      throw refusal(Reason.VOTES, "PD '%s' is already a voter".formatted(find(id).name()));
    }
    if (!council.health(id).isCaughtUp()) {
      throw refusal(
          Reason.BEHIND,
          "PD '%s' has not caught up yet; it is promoted automatically once it has"
              .formatted(learner.name()));
    }
    letVote(learner);
  }

  private void letVote(Member learner) {
    long id = learner.id();
    var batch =
        new MetaBatch().delete(MetaKeys.learner(id)).put(MetaKeys.member(id), learner.encode());
    council.apply(Kind.ADD_VOTER, id, batch);
    tell(learner, "PD learner caught up and was promoted to voter");
  }

  // Removal

  /// Removes a member, unless the remaining voters would lack a live quorum.
  public synchronized Member remove(long id) {
    var member = find(id);
    var rest = membership.members().stream().filter(one -> one.id() != id).toList();
    var alive = rest.stream().filter(this::isAlive).toList();
    int needed = rest.size() / 2 + 1;
    if (rest.isEmpty()) {
      throw refusal(
          Reason.SILENT, "cannot remove PD '%s': it is the only voter".formatted(member.name()));
    }
    if (alive.size() < needed && rest.size() < membership.members().size()) {
      throw refusal(
          Reason.SILENT,
          "removing PD '%s' would lose the quorum: of the %d remaining voters, %d must be alive, but %s"
              .formatted(member.name(), rest.size(), needed, names(alive)));
    }
    dismiss(member);
    return member;
  }

  private static String names(List<Member> some) {
    return some.isEmpty()
        ? "none is"
        : String.join(", ", some.stream().map(one -> "'" + one.name() + "'").toList())
            + (some.size() == 1 ? " is the only one" : " are the only ones");
  }

  private void dismiss(Member member) {
    long id = member.id();
    var batch =
        new MetaBatch()
            .delete(MetaKeys.member(id))
            .delete(MetaKeys.learner(id))
            .put(MetaKeys.formerMember(id), member.encode());
    council.apply(Kind.REMOVE, id, batch);
    tell(member, "PD member removed");
  }

  private static void tell(Member member, String what) {
    log.atInfo()
        .addKeyValue("name", member.name())
        .addKeyValue("member", Long.toUnsignedString(member.id(), 16))
        .addKeyValue("peer_urls", String.join(",", member.peerUrls()))
        .log(what);
  }

  /// A rejection must not be based on stale membership, so it requires a valid lease.
  private RuntimeException refusal(Reason reason, String why) {
    return council.holds()
        ? new RosterException(reason, why)
        : new CairnException(
            ErrorCode.PD_NOT_LEADING, "not leader: this member does not hold the leader lease");
  }

  // Member records

  /// The voter or learner with this name.
  public Member find(String name) {
    return membership.everybody().stream()
        .filter(one -> !name.isEmpty() && one.name().equals(name))
        .findFirst()
        .orElseThrow(() -> refusal(Reason.UNKNOWN, "not found, pd: " + name));
  }

  /// The voter or learner with this id.
  public Member find(long id) {
    return membership.everybody().stream()
        .filter(one -> one.id() == id)
        .findFirst()
        .orElseThrow(() -> refusal(Reason.UNKNOWN, "not found, pd: " + Long.toUnsignedString(id)));
  }

  public boolean isAlive(Member member) {
    return member.id() == membership.self().id() || council.health(member.id()).alive();
  }

  /// Records a member's reported client URLs, and its name if it had none.
  public void introduce(Member told) {
    update(
        told.id(),
        known ->
            (known.name().isEmpty() ? known.withName(told.name()) : known)
                .withClientUrls(told.clientUrls()));
  }

  /// Whether a member other than `id` uses one of these peer URLs.
  public boolean isTaken(long id, List<String> peerUrls) {
    return membership.everybody().stream()
        .anyMatch(other -> other.id() != id && meet(other.peerUrls(), peerUrls));
  }

  public void move(long id, List<String> peerUrls) {
    checkAddresses(peerUrls);
    for (var other : membership.everybody()) {
      if (other.id() != id && meet(other.peerUrls(), peerUrls)) {
        throw taken(other, "already uses this peer URL");
      }
    }
    update(find(id).id(), known -> known.withPeerUrls(peerUrls));
  }

  public void prefer(String name, int priority) {
    update(find(name).id(), known -> known.withLeaderPriority(priority));
  }

  private synchronized void update(long id, UnaryOperator<Member> change) {
    for (var key : List.of(MetaKeys.member(id), MetaKeys.learner(id))) {
      byte[] kept = council.get(key);
      if (kept != null) {
        var before = Member.decode(kept);
        var after = change.apply(before);
        if (!after.equals(before)) {
          council.apply(new MetaBatch().put(key, after.encode()));
        }
      }
    }
  }

  // Leadership

  /// Transfers leadership to `heir`, which must be a caught-up voter.
  public void transferTo(Member heir) {
    if (heir.id() == membership.self().id()) {
      return;
    }
    if (!council.health(heir.id()).isCaughtUp() || membership.learners().contains(heir)) {
      throw refusal(
          Reason.SILENT,
          "PD '%s' cannot become leader: it is down, lagging or still a learner"
              .formatted(heir.name()));
    }
    handOver(heir);
  }

  private void handOver(Member heir) {
    log.atInfo().addKeyValue("to", heir.name()).log("transferring PD leadership");
    council.handOver(heir.id());
  }

  /// Transfers leadership to the caught-up voter with the highest priority.
  public void resign() {
    transferTo(
        Heirs.best(membership, council::health)
            .orElseThrow(() ->
                refusal(
                    Reason.SILENT, "no other PD member is alive and caught up to become leader")));
  }

  /// Promotes caught-up learners and transfers leadership to a member with a higher priority. Call
  /// about once a second.
  public synchronized void tick() {
    for (var learner : membership.learners()) {
      if (council.health(learner.id()).isCaughtUp()) {
        letVote(learner);
      }
    }
    Heirs.preferred(membership, council::health).ifPresent(this::handOver);
  }
}
