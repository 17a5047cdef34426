package dev.cairn.pd.api.grpc.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.pd.metadata.member.Member;
import dev.cairn.pd.metadata.membership.FakeMembershipAdmin;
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
final class LeaderGuardTest {
  private final LeaderGuard nobody = new LeaderGuard(() -> null);
  private final FakeMembershipAdmin admin =
      FakeMembershipAdmin.of(
          new Member(1, "pd1", List.of()).withClientUrls(List.of("http://127.0.0.1:2379")));

  private static final class RecordingObserver<T> implements StreamObserver<T> {
    private final List<T> responses = new ArrayList<>();
    private Status end = Status.UNKNOWN;

    @Override
    public void onNext(T response) {
      responses.add(response);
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
  void leaderOnlyCallsFailWithEtcdsError() {
    var observer = new RecordingObserver<PutResponse>();
    new EtcdKvService(nobody).put(PutRequest.getDefaultInstance(), observer);
    assertThat(observer.end.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(observer.end.getDescription()).isEqualTo("etcdserver: no leader");
  }

  @Test
  void statusReportsNoLeader() {
    var observer = new RecordingObserver<StatusResponse>();
    new EtcdMaintenanceService(nobody, admin.membership(), admin.membershipService())
        .status(StatusRequest.getDefaultInstance(), observer);
    assertThat(observer.responses.getFirst().getErrorsList())
        .containsExactly("etcdserver: no leader");
    assertThat(observer.end).isEqualTo(Status.OK);
  }

  @Test
  void memberListIsStillServed() {
    var observer = new RecordingObserver<MemberListResponse>();
    new EtcdClusterService(
            admin.membership(), admin.membershipService(), FakeMembershipAdmin.AT_ONCE)
        .memberList(MemberListRequest.getDefaultInstance(), observer);
    var member = observer.responses.getFirst().getMembers(0);
    assertThat(member.getName()).isEqualTo("pd1");
    assertThat(member.getClientURLs(0)).isEqualTo("http://127.0.0.1:2379");
  }
}
