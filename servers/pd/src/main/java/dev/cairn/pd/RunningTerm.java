package dev.cairn.pd;

import com.google.common.collect.ClassToInstanceMap;
import com.google.common.collect.ImmutableClassToInstanceMap;
import com.google.common.collect.MutableClassToInstanceMap;
import com.linecorp.armeria.server.ServerBuilder;
import dev.cairn.base.env.Loop;
import dev.cairn.base.error.Invariant;
import dev.cairn.pd.api.admission.MethodLimitRegistry;
import dev.cairn.pd.api.grpc.HeartbeatListener;
import dev.cairn.pd.api.grpc.PdService;
import dev.cairn.pd.api.http.JsonRouter;
import dev.cairn.pd.extension.RepeatingTask;
import dev.cairn.pd.extension.TermBuilder;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// What the leader runs during one term: the services, routes and tasks of PD itself and of its
/// extensions. Not thread-safe.
final class RunningTerm implements TermBuilder {
  private final List<BindableService> services = new ArrayList<>();
  private final Map<String, ServerMethodDefinition<?, ?>> pdMethods = new HashMap<>();
  private final List<Consumer<JsonRouter>> routes = new ArrayList<>();
  private final List<Consumer<ServerBuilder>> pages = new ArrayList<>();
  private final List<HeartbeatListener> listeners = new ArrayList<>();
  private final List<RepeatingTask> tasks = new ArrayList<>();
  private final ClassToInstanceMap<Object> components = MutableClassToInstanceMap.create();
  private final CloseStack resources = new CloseStack();
  private final PdLeaderServices.Dependencies member;

  RunningTerm(PdLeaderServices.Dependencies member) {
    this.member = member;
  }

  @Override
  public void addService(BindableService service) {
    services.add(service);
  }

  @Override
  public <Q, R> void addPdMethod(
      MethodDescriptor<Q, R> method, ServerCalls.UnaryMethod<Q, R> handler) {
    var added = ServerMethodDefinition.create(method, ServerCalls.asyncUnaryCall(handler));
    Invariant.check(
        pdMethods.put(method.getFullMethodName(), added) == null, "a method has one handler");
  }

  /// Serves `pdpb.PD`, with the methods that the extensions have added.
  void addPdService(PdService service) {
    var own = service.bindService();
    var merged = ServerServiceDefinition.builder(own.getServiceDescriptor());
    for (var method : own.getMethods()) {
      merged.addMethod(
          pdMethods.getOrDefault(method.getMethodDescriptor().getFullMethodName(), method));
    }
    addService(merged::build);
  }

  @Override
  public void addRoutes(Consumer<JsonRouter> more) {
    routes.add(more);
  }

  @Override
  public void addPages(Consumer<ServerBuilder> more) {
    pages.add(more);
  }

  @Override
  public void addHeartbeatListener(HeartbeatListener listener) {
    listeners.add(listener);
  }

  @Override
  public void every(Duration interval, Runnable task) {
    tasks.add(new RepeatingTask(interval, task));
  }

  @Override
  public void onStop(Runnable action) {
    resources.add(action);
  }

  @Override
  public <T> T publish(Class<T> type, T component) {
    Invariant.check(components.putInstance(type, component) == null, "a term has one " + type);
    // At once, because readiness must see a leader that has not heard from its Regions yet.
    member.currentTerm().set(ImmutableClassToInstanceMap.copyOf(components));
    return component;
  }

  @Override
  public <T> T get(Class<T> type) {
    return Objects.requireNonNull(
        components.getInstance(type), () -> type + " is not published yet");
  }

  List<Consumer<JsonRouter>> routes() {
    return List.copyOf(routes);
  }

  List<HeartbeatListener> listeners() {
    return List.copyOf(listeners);
  }

  /// Serves the services and pages, and then starts the tasks.
  void start(Loop timer) {
    member
        .port()
        .serveAsLeader(
            get(MethodLimitRegistry.class),
            member.shed(),
            services,
            server -> pages.forEach(each -> each.accept(server)));
    tasks.forEach(task -> task.startOn(timer));
  }

  void stop() {
    member.currentTerm().set(ImmutableClassToInstanceMap.of());
    resources.close();
  }
}
