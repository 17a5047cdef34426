package dev.cairn.server.grpc;

import io.grpc.BindableService;
import java.util.List;
import java.util.stream.Stream;

/// Services that other components serve on a store's port. It lets them pass services on without
/// depending on gRPC.
public record ExtraServices(List<BindableService> services) {
  /// No services.
  public static final ExtraServices NONE = new ExtraServices(List.of());

  /// A copy that also has `service`.
  public ExtraServices with(BindableService service) {
    return new ExtraServices(Stream.concat(services.stream(), Stream.of(service)).toList());
  }

  /// `standard`, followed by these services.
  public List<BindableService> after(List<BindableService> standard) {
    return Stream.concat(standard.stream(), services.stream()).toList();
  }
}
