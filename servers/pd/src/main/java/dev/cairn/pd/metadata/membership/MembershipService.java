package dev.cairn.pd.metadata.membership;

import dev.cairn.base.env.RandomSource;
import dev.cairn.base.error.CairnException;
import dev.cairn.base.error.ErrorCode;
import dev.cairn.pd.metadata.kv.MetaBatch;
import dev.cairn.pd.metadata.kv.MetaKeys;
import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.member.MemberLabels;
import dev.cairn.pd.metadata.member.Membership;
import dev.cairn.pd.metadata.membership.MembershipException.Reason;
import dev.cairn.pd.metadata.raft.JoinState;
import dev.cairn.pd.metadata.raft.MembershipAdmin;
import dev.cairn.raft.membership.MembershipChange.Kind;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
/// Thread-safe. Methods block until the change is applied locally. They throw [MembershipException]
/// if it is rejected and [CairnException] (PD_NOT_LEADING) once the term has ended.
public final class MembershipService {
  private static final Logger log = LoggerFactory.getLogger(MembershipService.class);
  private static final long ID_MASK = Long.MAX_VALUE;

  /// A member that has resigned for a restart must have the time to stop.
  static final int TICKS_BEFORE_RETURN_TO_ZONE = 30;

  private final MembershipAdmin admin;
  private final Membership membership;
  private final RandomSource random;
  private long ticks;

  /// `random` generates member ids.
  public MembershipService(MembershipAdmin admin, Membership membership, RandomSource random) {
    this.admin = admin;
    this.membership = membership;
    this.random = random;
  }

  /// Records [Membership#firstClusterId] unless it is recorded. Call once there is a cluster id.
  public void recordFirstClusterId() {
    if (admin.get(MetaKeys.FIRST_CLUSTER_ID) == null) {
      admin.apply(new MetaBatch().put(MetaKeys.FIRST_CLUSTER_ID, membership.clusterId()));
    }
  }

  // Joining

  /// Adds a joining member as a learner. A learner that joins again has lost its data or the
  /// response, and is replaced.
  public synchronized JoinState join(String name, List<String> peerUrls) {
    if (name.isBlank()) {
      throw rejection(Reason.ALREADY_EXISTS, "a joining member needs a name: set --name");
    }
    checkNameAndUrlsUnused(name, peerUrls);
    long id = 0;
    for (var learner : membership.learners()) {
      boolean sameAddress = overlap(learner.peerUrls(), peerUrls);
      boolean sameName = learner.name().equals(name);
      if (learner.name().isEmpty() && sameAddress) {
        id = learner.id();
        update(id, candidate -> candidate.withName(name));
      } else if (sameName && (sameAddress || !isAlive(learner))) {
        applyRemoval(learner);
      } else if (sameName || sameAddress) {
        throw conflict(learner, "is already joining");
      }
    }
    if (id == 0) {
      id = applyAddLearner(name, peerUrls).id();
    }
    return new JoinState(admin.groupId(), id, membership.voters(), membership.learners());
  }

  /// Adds a learner that will be started later with `--join` and these peer URLs.
  public synchronized Member addLearner(List<String> peerUrls) {
    checkNameAndUrlsUnused("", peerUrls);
    for (var learner : membership.learners()) {
      if (overlap(learner.peerUrls(), peerUrls)) {
        throw conflict(learner, "is already joining");
      }
    }
    return applyAddLearner("", peerUrls);
  }

  private void checkNameAndUrlsUnused(String name, List<String> peerUrls) {
    validatePeerUrls(peerUrls);
    for (var member : membership.voters()) {
      if (member.peerUrls().isEmpty()) {
        throw rejection(
            Reason.INVALID_PEER_URL,
            "PD '%s' is standalone and has no peer URL: restart it with --peer-urls"
                .formatted(member.name()));
      }
      if (member.name().equals(name) || overlap(member.peerUrls(), peerUrls)) {
        throw conflict(member, "is already a member");
      }
    }
  }

  private void validatePeerUrls(List<String> peerUrls) {
    if (peerUrls.isEmpty() || !peerUrls.stream().allMatch(MembershipService::isValidPeerUrl)) {
      throw rejection(
          Reason.INVALID_PEER_URL,
          "a member needs a peer URL of the form http://host:port, or https://host:port with TLS"
              + " (--peer-urls), not "
              + peerUrls);
    }
  }

  /// A malformed URL would crash the leader when it tries to connect.
  private static boolean isValidPeerUrl(String url) {
    try {
      var uri = new URI(url);
      return ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme()))
          && uri.getHost() != null
          && uri.getPort() > 0;
    } catch (URISyntaxException _) {
      return false;
    }
  }

  private RuntimeException conflict(Member existing, String state) {
    return rejection(
        Reason.ALREADY_EXISTS,
        "PD '%s' at %s %s; if its data is lost, remove it first: cairn ctl member delete id %d"
            .formatted(
                existing.name(), String.join(",", existing.peerUrls()), state, existing.id()));
  }

  /// Ignores the scheme, as connections do: a stored URL may predate a change to TLS.
  private static boolean overlap(List<String> left, List<String> right) {
    return !Collections.disjoint(withoutScheme(left), withoutScheme(right));
  }

  private static List<String> withoutScheme(List<String> urls) {
    return urls.stream().map(url -> url.replaceFirst("^https?://", "")).toList();
  }

  private Member applyAddLearner(String name, List<String> peerUrls) {
    long id = Math.max(1, random.nextLong() & ID_MASK);
    var member = new Member(id, name, peerUrls);
    admin.apply(Kind.ADD_LEARNER, id, new MetaBatch().put(MetaKeys.learner(id), member.encode()));
    logChange(member, "PD member added as learner");
    return member;
  }

  /// Promotes a learner to voter. [#tick] also does this automatically.
  public synchronized void promote(long id) {
    var learner =
        membership.learners().stream()
            .filter(candidate -> candidate.id() == id)
            .findFirst()
            .orElse(null);
    if (learner == null) {
      throw rejection(Reason.NOT_LEARNER, "PD '%s' is already a voter".formatted(find(id).name()));
    }
    if (!admin.health(id).isCaughtUp()) {
      throw rejection(
          Reason.LEARNER_NOT_READY,
          "PD '%s' has not caught up yet; it is promoted automatically once it has"
              .formatted(learner.name()));
    }
    promoteLearner(learner);
  }

  private void promoteLearner(Member learner) {
    long id = learner.id();
    var batch =
        new MetaBatch().delete(MetaKeys.learner(id)).put(MetaKeys.member(id), learner.encode());
    admin.apply(Kind.ADD_VOTER, id, batch);
    logChange(learner, "PD learner caught up and was promoted to voter");
  }

  // Removal

  /// Removes a member, unless the remaining voters would lack a live quorum.
  public synchronized Member remove(long id) {
    var member = find(id);
    var remaining = membership.voters().stream().filter(candidate -> candidate.id() != id).toList();
    var alive = remaining.stream().filter(this::isAlive).toList();
    int quorum = remaining.size() / 2 + 1;
    if (remaining.isEmpty()) {
      throw rejection(
          Reason.MEMBERS_UNAVAILABLE,
          "cannot remove PD '%s': it is the only voter".formatted(member.name()));
    }
    if (alive.size() < quorum && remaining.size() < membership.voters().size()) {
      throw rejection(
          Reason.MEMBERS_UNAVAILABLE,
          "removing PD '%s' would lose the quorum: of the %d remaining voters, %d must be alive, but %s"
              .formatted(member.name(), remaining.size(), quorum, describeAlive(alive)));
    }
    applyRemoval(member);
    return member;
  }

  private static String describeAlive(List<Member> members) {
    return members.isEmpty()
        ? "none is"
        : String.join(
                ", ", members.stream().map(candidate -> "'" + candidate.name() + "'").toList())
            + (members.size() == 1 ? " is the only one" : " are the only ones");
  }

  private void applyRemoval(Member member) {
    long id = member.id();
    var batch =
        new MetaBatch()
            .delete(MetaKeys.member(id))
            .delete(MetaKeys.learner(id))
            .put(MetaKeys.formerMember(id), member.encode());
    admin.apply(Kind.REMOVE, id, batch);
    logChange(member, "PD member removed");
  }

  private static void logChange(Member member, String message) {
    log.atInfo()
        .addKeyValue("name", member.name())
        .addKeyValue("member", Long.toUnsignedString(member.id(), 16))
        .addKeyValue("peer_urls", String.join(",", member.peerUrls()))
        .log(message);
  }

  /// A rejection must not be based on stale membership, so it requires a valid lease.
  private RuntimeException rejection(Reason reason, String message) {
    return admin.hasLease()
        ? new MembershipException(reason, message)
        : new CairnException(
            ErrorCode.PD_NOT_LEADING, "not leader: this member does not hold the leader lease");
  }

  // Member records

  /// The voter or learner with this name.
  public Member find(String name) {
    return membership.allMembers().stream()
        .filter(candidate -> !name.isEmpty() && candidate.name().equals(name))
        .findFirst()
        .orElseThrow(() -> rejection(Reason.NOT_FOUND, "not found, pd: " + name));
  }

  /// The voter or learner with this id.
  public Member find(long id) {
    return membership.allMembers().stream()
        .filter(candidate -> candidate.id() == id)
        .findFirst()
        .orElseThrow(
            () -> rejection(Reason.NOT_FOUND, "not found, pd: " + Long.toUnsignedString(id)));
  }

  public boolean isAlive(Member member) {
    return member.id() == membership.self().id() || admin.health(member.id()).alive();
  }

  /// Records a member's reported client URLs, and its name if it had none.
  public void updateAttributes(Member reported) {
    update(
        reported.id(),
        current ->
            (current.name().isEmpty() ? current.withName(reported.name()) : current)
                .withClientUrls(reported.clientUrls()));
  }

  /// Records the URLs at which a member has answered, and its name if it had none. The peer URL may
  /// also be the last known one of another member, which is then not running there.
  public void updateLocation(Member located) {
    update(
        located.id(),
        current -> {
          var named = current.name().isEmpty() ? current.withName(located.name()) : current;
          var next =
              located.clientUrls().isEmpty() ? named : named.withClientUrls(located.clientUrls());
          if (current.peerUrls().containsAll(located.peerUrls())) {
            return next;
          }
          next = next.withPeerUrls(located.peerUrls());
          logChange(next, "PD member has a new peer URL");
          return next;
        });
  }

  /// Whether a member other than `id` uses one of these peer URLs.
  public boolean isPeerUrlTaken(long id, List<String> peerUrls) {
    return membership.allMembers().stream()
        .anyMatch(other -> other.id() != id && overlap(other.peerUrls(), peerUrls));
  }

  public void updatePeerUrls(long id, List<String> peerUrls) {
    validatePeerUrls(peerUrls);
    for (var other : membership.allMembers()) {
      if (other.id() != id && overlap(other.peerUrls(), peerUrls)) {
        throw conflict(other, "already uses this peer URL");
      }
    }
    update(find(id).id(), current -> current.withPeerUrls(peerUrls));
  }

  public void setLeaderPriority(String name, int priority) {
    update(find(name).id(), current -> current.withLeaderPriority(priority));
  }

  /// Replaces the member's labels. Also deletes those that removed members have left behind.
  public synchronized void setLabels(String name, Map<String, String> labels) {
    long id = find(name).id();
    var members = membership.allMembers().stream().map(Member::id).toList();
    var batch = new MetaBatch().put(MetaKeys.memberLabels(id), MemberLabels.encode(labels));
    for (var stored : admin.range(MetaKeys.MEMBER_LABELS, Integer.MAX_VALUE)) {
      if (!members.contains(MetaKeys.id(stored.key()))) {
        batch.delete(stored.key());
      }
    }
    admin.apply(batch);
  }

  private synchronized void update(long id, UnaryOperator<Member> change) {
    for (var key : List.of(MetaKeys.member(id), MetaKeys.learner(id))) {
      byte[] stored = admin.get(key);
      if (stored != null) {
        var before = Member.decode(stored);
        var after = change.apply(before);
        if (!after.equals(before)) {
          admin.apply(new MetaBatch().put(key, after.encode()));
        }
      }
    }
  }

  // Leadership

  /// Transfers leadership to `transferee`, which must be a caught-up voter.
  public void transferTo(Member transferee) {
    if (transferee.id() == membership.self().id()) {
      return;
    }
    if (!admin.health(transferee.id()).isCaughtUp() || membership.learners().contains(transferee)) {
      throw rejection(
          Reason.MEMBERS_UNAVAILABLE,
          "PD '%s' cannot become leader: it is down, lagging or still a learner"
              .formatted(transferee.name()));
    }
    startTransfer(transferee);
  }

  private void startTransfer(Member transferee) {
    log.atInfo().addKeyValue("to", transferee.name()).log("transferring PD leadership");
    admin.transferLeader(transferee.id());
  }

  /// Transfers leadership to the caught-up voter with the highest priority.
  public void resign() {
    transferTo(
        TransfereeSelector.highestPriority(membership, admin::health)
            .orElseThrow(() ->
                rejection(
                    Reason.MEMBERS_UNAVAILABLE,
                    "no other PD member is alive and caught up to become leader")));
  }

  /// Promotes caught-up learners and transfers leadership to a member with a higher priority, or to
  /// one of `inLeaderZone`. Call about once a second.
  public synchronized void tick(Set<Long> inLeaderZone) {
    for (var learner : membership.learners()) {
      if (admin.health(learner.id()).isCaughtUp()) {
        promoteLearner(learner);
      }
    }
    Set<Long> preferred = ++ticks > TICKS_BEFORE_RETURN_TO_ZONE ? inLeaderZone : Set.of();
    TransfereeSelector.preferredToSelf(membership, admin::health, preferred)
        .ifPresent(this::startTransfer);
  }
}
