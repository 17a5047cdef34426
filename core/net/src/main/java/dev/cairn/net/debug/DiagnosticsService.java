package dev.cairn.net.debug;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.cairn.base.env.Loops;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import kvproto.diagnosticspb.DiagnosticsGrpc;
import kvproto.diagnosticspb.LogMessage;
import kvproto.diagnosticspb.SearchLogRequest;
import kvproto.diagnosticspb.SearchLogResponse;
import kvproto.diagnosticspb.ServerInfoRequest;
import kvproto.diagnosticspb.ServerInfoResponse;

/// The `diagnosticspb.Diagnostics` service, from which TiDB fills `cluster_hardware`,
/// `cluster_load`, `cluster_systeminfo` and `cluster_log`. Thread-safe.
public final class DiagnosticsService extends DiagnosticsGrpc.DiagnosticsImplBase {
  /// The log message by which a search finds slow requests.
  public static final String SLOW_REQUEST = "slow request";

  private static final int CALLS_MAX = 8;
  private static final int RESPONSE_BYTES = 64 << 10;
  private static final int PATTERN_CHARACTERS_MAX = 1024;
  private static final int REPETITIONS_MAX = 100;
  private static final Pattern REPETITION = Pattern.compile("([0-9]{1,9}),?\\}");
  private static final long SEND_TIMEOUT_SECONDS = 60;

  private final Loops loops;
  private final MachineInfo machine;
  private final Semaphore calls = new Semaphore(CALLS_MAX);

  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  public DiagnosticsService(Loops loops, Path dataDir) {
    this.loops = loops;
    this.machine = new MachineInfo(dataDir);
  }

  @Override
  public void serverInfo(ServerInfoRequest request, StreamObserver<ServerInfoResponse> out) {
    ((ServerCallStreamObserver<ServerInfoResponse>) out).setOnCancelHandler(() -> {});
    serve(
        out,
        () ->
            out.onNext(
                ServerInfoResponse.newBuilder()
                    .addAllItems(machine.read(request.getTp()))
                    .build()));
  }

  @Override
  public void searchLog(SearchLogRequest request, StreamObserver<SearchLogResponse> out) {
    var results = new Results((ServerCallStreamObserver<SearchLogResponse>) out);
    serve(
        out,
        () -> {
          var filter = filter(request);
          ProcessLog.current()
              .read(
                  request.getStartTime(),
                  line -> {
                    if (filter.test(line)) {
                      results.add(line);
                    }
                    return !results.out.isCancelled();
                  });
          results.flush();
        });
  }

  private void serve(StreamObserver<?> out, Work work) {
    if (!calls.tryAcquire()) {
      out.onError(
          Status.RESOURCE_EXHAUSTED
              .withDescription("too many diagnostic calls are running")
              .asRuntimeException());
      return;
    }
    loops.spawn(
        "diagnostics",
        () -> {
          try {
            work.run();
            out.onCompleted();
          } catch (IllegalArgumentException | PatternSyntaxException e) {
            out.onError(
                Status.INVALID_ARGUMENT
                    .withDescription(e.getMessage())
                    .withCause(e)
                    .asRuntimeException());
          } catch (IOException | RuntimeException e) {
            out.onError(
                Status.UNAVAILABLE.withDescription(e.toString()).withCause(e).asRuntimeException());
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            out.onError(Status.CANCELLED.asRuntimeException());
          } finally {
            calls.release();
          }
        });
  }

  static Predicate<LogMessage> filter(SearchLogRequest request) {
    if (request.getPatternsList().stream().mapToLong(pattern -> pattern.length() + 1L).sum()
        > PATTERN_CHARACTERS_MAX) {
      throw new IllegalArgumentException(
          "the patterns may have " + PATTERN_CHARACTERS_MAX + " characters in all");
    }
    var patterns = request.getPatternsList().stream().map(DiagnosticsService::compile).toList();
    var levels = Set.copyOf(request.getLevelsList());
    long end = request.getEndTime() == 0 ? Long.MAX_VALUE : request.getEndTime();
    return line ->
        line.getTime() >= request.getStartTime()
            && line.getTime() <= end
            && (levels.isEmpty() || levels.contains(line.getLevel()))
            && (request.getTarget() != SearchLogRequest.Target.Slow
                || line.getMessage().contains("] " + SLOW_REQUEST + " "))
            && patterns.stream().allMatch(pattern -> pattern.matcher(line.getMessage()).find());
  }

  /// RE2/J writes repetitions out, so nested ones could take any amount of memory.
  private static Pattern compile(String pattern) {
    long nested = 1;
    var counts = REPETITION.matcher(pattern);
    while (pattern.contains(")") && counts.find()) {
      nested *= Math.max(1, Integer.parseInt(counts.group(1)));
      if (nested > REPETITIONS_MAX) {
        throw new IllegalArgumentException(
            "in a pattern with groups, the product of all {n} may be at most " + REPETITIONS_MAX);
      }
    }
    return Pattern.compile(pattern);
  }

  /// Sends lines in batches, no faster than the client reads them.
  private static final class Results {
    private final ServerCallStreamObserver<SearchLogResponse> out;
    private final Semaphore events = new Semaphore(0);
    private final SearchLogResponse.Builder batch = SearchLogResponse.newBuilder();
    private int bytes;

    Results(ServerCallStreamObserver<SearchLogResponse> out) {
      this.out = out;
      out.setOnReadyHandler(events::release);
      out.setOnCancelHandler(events::release);
    }

    void add(LogMessage line) {
      batch.addMessages(line);
      bytes += line.getSerializedSize();
      if (bytes >= RESPONSE_BYTES) {
        flush();
      }
    }

    void flush() {
      while (bytes > 0 && !out.isReady() && !out.isCancelled()) {
        if (!Uninterruptibles.tryAcquireUninterruptibly(
            events, SEND_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
          throw new IllegalStateException("the client does not read the results");
        }
      }
      if (bytes > 0) {
        out.onNext(batch.build());
      }
      batch.clear();
      bytes = 0;
    }
  }
}
