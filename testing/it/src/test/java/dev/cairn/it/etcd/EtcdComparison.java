package dev.cairn.it.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import kvproto.etcdserverpb.DeleteRangeRequest;
import kvproto.etcdserverpb.KVGrpc;
import kvproto.etcdserverpb.PutRequest;
import kvproto.etcdserverpb.WatchCreateRequest;
import kvproto.etcdserverpb.WatchGrpc;
import kvproto.etcdserverpb.WatchRequest;
import kvproto.etcdserverpb.WatchResponse;
import kvproto.mvccpb.Event;

/// Sends the same requests to etcd and PD, and asserts that every response field and error message
/// matches.
final class EtcdComparison {
  private static final int WATCH_EVERY = 20;
  private static final Pattern REVISION = Pattern.compile("header \\{\\s+revision: (\\d+)");

  private final ManagedChannel etcd;
  private final ManagedChannel pd;
  private final long seed;
  private final EtcdRequestGenerator requests;
  private final ArrayDeque<String> recent = new ArrayDeque<>();

  EtcdComparison(ManagedChannel etcd, ManagedChannel pd, long seed) {
    this.etcd = etcd;
    this.pd = pd;
    this.seed = seed;
    this.requests = new EtcdRequestGenerator(seed);
  }

  void run(int count) throws InterruptedException {
    for (int step = 0; step < count; step++) {
      if (step % WATCH_EVERY == WATCH_EVERY - 1) {
        var watch = requests.watch();
        compare(step, watch, watch(etcd, watch), watch(pd, watch));
      }
      var call = requests.next();
      var expected = call.send(etcd);
      compare(step, call.request(), expected, call.send(pd));
      var revision = REVISION.matcher(expected);
      if (revision.find()) {
        requests.observeRevision(Long.parseLong(revision.group(1)));
      }
    }
  }

  private void compare(int step, Object request, String expected, String response) {
    assertThat(response)
        .as("seed %d, step %d, after\n%s\nrequest\n%s", seed, step, recent, request)
        .isEqualTo(expected);
    recent.add(request + "→ " + expected);
    if (recent.size() > 5) {
      recent.remove();
    }
  }

  /// Watches until the last change made here arrives or the watch ends. How events are batched into
  /// responses is unspecified, so it is not compared.
  private static String watch(ManagedChannel channel, WatchCreateRequest.Builder request)
      throws InterruptedException {
    var responses = new LinkedBlockingQueue<WatchResponse>();
    var stream =
        WatchGrpc.newStub(channel)
            .watch(
                new StreamObserver<WatchResponse>() {
                  @Override
                  public void onNext(WatchResponse response) {
                    responses.add(response);
                  }

                  @Override
                  public void onError(Throwable thrown) {}

                  @Override
                  public void onCompleted() {}
                });
    stream.onNext(WatchRequest.newBuilder().setCreateRequest(request).build());
    var transcript = new StringBuilder(EtcdCall.text(next(responses)));
    long last =
        change(
            channel,
            request.getKey(),
            !request.getFiltersList().isEmpty()
                && request.getFilters(0) == WatchCreateRequest.FilterType.NODELETE);
    List<Event> events = new ArrayList<>();
    while (events.isEmpty() || events.getLast().getKv().getModRevision() < last) {
      var response = next(responses);
      if (response.getEventsCount() == 0) {
        transcript.append(EtcdCall.text(response));
        break;
      }
      events.addAll(response.getEventsList());
    }
    ((ClientCallStreamObserver<WatchRequest>) stream).cancel("all expected events received", null);
    return transcript.append(events).toString();
  }

  /// Puts and deletes the key. Returns the last revision that the watch will report.
  private static long change(ManagedChannel channel, ByteString key, boolean onlyPuts) {
    var stub = KVGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
    long put = stub.put(PutRequest.newBuilder().setKey(key).build()).getHeader().getRevision();
    long deleted =
        stub.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build())
            .getHeader()
            .getRevision();
    return onlyPuts ? put : deleted;
  }

  private static WatchResponse next(LinkedBlockingQueue<WatchResponse> responses)
      throws InterruptedException {
    var response = responses.poll(20, TimeUnit.SECONDS);
    if (response == null) {
      throw new AssertionError("timed out waiting for a watch response");
    }
    return response;
  }
}
