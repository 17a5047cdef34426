package dev.cairn.pd.grpc.etcd;

import dev.cairn.pd.revisions.Refusal;
import dev.cairn.pd.revisions.Reply;
import io.grpc.stub.StreamObserver;
import kvproto.etcdserverpb.RangeRequest;
import kvproto.etcdserverpb.RangeResponse;
import kvproto.meta_storagepb.GetRequest;
import kvproto.meta_storagepb.GetResponse;
import kvproto.meta_storagepb.KeyValue;
import kvproto.meta_storagepb.MetaStorageGrpc;
import kvproto.meta_storagepb.ResponseHeader;

/// The `Get` RPC of `meta_storagepb.MetaStorage`, with which clients read settings from etcd at
/// startup. Other RPCs return UNIMPLEMENTED. Thread-safe.
final class MetaStorageCalls extends MetaStorageGrpc.MetaStorageImplBase {
  private final Lead lead;

  MetaStorageCalls(Lead lead) {
    this.lead = lead;
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> out) {
    var range =
        RangeRequest.newBuilder()
            .setKey(request.getKey())
            .setRangeEnd(request.getRangeEnd())
            .setLimit(request.getLimit())
            .setRevision(request.getRevision())
            .build();
    lead.ask(out, (revisions, reply) -> revisions.range(range, new Translated(reply)));
  }

  private record Translated(Reply<GetResponse> reply) implements Reply<RangeResponse> {
    @Override
    public void answer(RangeResponse found) {
      var header =
          ResponseHeader.newBuilder()
              .setClusterId(found.getHeader().getClusterId())
              .setRevision(found.getHeader().getRevision());
      var answer =
          GetResponse.newBuilder()
              .setHeader(header)
              .setMore(found.getMore())
              .setCount(found.getCount());
      for (var one : found.getKvsList()) {
        answer.addKvs(
            KeyValue.newBuilder()
                .setKey(one.getKey())
                .setValue(one.getValue())
                .setCreateRevision(one.getCreateRevision())
                .setModRevision(one.getModRevision())
                .setVersion(one.getVersion())
                .setLease(one.getLease()));
      }
      reply.answer(answer.build());
    }

    @Override
    public void refuse(Refusal why) {
      reply.refuse(why);
    }
  }
}
