package dev.cairn.pd.grpc.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.pd.member.Member;
import dev.cairn.pd.roster.HandCouncil;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import kvproto.etcdserverpb.MemberListRequest;
import kvproto.etcdserverpb.MemberListResponse;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.PutResponse;
import kvproto.etcdserverpb.StatusRequest;
import kvproto.etcdserverpb.StatusResponse;
import org.junit.jupiter.api.Test;

/// The etcd services on a member that is not the leader.
final class LeadTest {
  private final Lead nobody = new Lead(() -> null);
  private final HandCouncil council =
      HandCouncil.of(
          new Member(1, "pd1", List.of()).withClientUrls(List.of("http://127.0.0.1:2379")));

  private static final class Heard<T> implements StreamObserver<T> {
    private final List<T> answers = new ArrayList<>();
    private Status end = Status.UNKNOWN;

    @Override
    public void onNext(T answer) {
      answers.add(answer);
    }

    @Override
    public void onError(Throwable thrown) {
      end = Status.fromThrowable(thrown);
    }

    @Override
    public void onCompleted() {
      end = Status.OK;
    }
  }

  @Test
  void whatNeedsTheLeaderIsRefusedInEtcdsWords() {
    var heard = new Heard<PutResponse>();
    new KvCalls(nobody).put(PutRequest.getDefaultInstance(), heard);
    assertThat(heard.end.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(heard.end.getDescription()).isEqualTo("etcdserver: no leader");
  }

  @Test
  void itsStatusSaysThatThereIsNoLeader() {
    var heard = new Heard<StatusResponse>();
    new MaintenanceCalls(nobody, council.membership(), council.roster())
        .status(StatusRequest.getDefaultInstance(), heard);
    assertThat(heard.answers.getFirst().getErrorsList()).containsExactly("etcdserver: no leader");
    assertThat(heard.end).isEqualTo(Status.OK);
  }

  @Test
  void itKnowsTheMembersAllTheSame() {
    var heard = new Heard<MemberListResponse>();
    new ClusterCalls(council.membership(), council.roster(), HandCouncil.AT_ONCE)
        .memberList(MemberListRequest.getDefaultInstance(), heard);
    var member = heard.answers.getFirst().getMembers(0);
    assertThat(member.getName()).isEqualTo("pd1");
    assertThat(member.getClientURLs(0)).isEqualTo("http://127.0.0.1:2379");
  }
}
