package dev.cairn.pd.extension;

import com.linecorp.armeria.server.ServerBuilder;
import dev.cairn.pd.api.grpc.HeartbeatListener;
import dev.cairn.pd.api.http.JsonRouter;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ServerCalls;
import java.time.Duration;
import java.util.function.Consumer;

/// Collects what the leader runs during one term. Nothing is served or scheduled until all
/// extensions have started. Not thread-safe.
public interface TermBuilder {
  /// Serves a gRPC service. Followers forward its calls to the leader.
  void addService(BindableService service);

  /// Serves a unary method of `pdpb.PD` that PD itself does not implement.
  <Q, R> void addPdMethod(MethodDescriptor<Q, R> method, ServerCalls.UnaryMethod<Q, R> handler);

  /// Serves JSON routes under `/pd/api/v1`. Followers forward their requests to the leader.
  void addRoutes(Consumer<JsonRouter> routes);

  /// Serves any other HTTP routes.
  void addPages(Consumer<ServerBuilder> pages);

  void addHeartbeatListener(HeartbeatListener listener);

  /// Runs `task` at the start and then after each `interval`, on the one timer that all tasks
  /// share. A task that throws stops PD, unless it throws PD_NOT_LEADING.
  void every(Duration interval, Runnable task);

  /// Runs `action` when the term ends or fails to start. The actions run in reverse order.
  void onStop(Runnable action);

  /// Offers a component to later extensions, and through [CurrentTerm] to metrics.
  <T> T publish(Class<T> type, T component);

  /// A component that the leader or an earlier extension has published.
  <T> T get(Class<T> type);
}
