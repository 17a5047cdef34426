package dev.cairn.net.access;

import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// The origin of a request.
///
/// @param name the common name of its verified certificate; empty if it has none
/// @param address its end of the connection, if known
/// @param proxy the name of the certificate that acts for `name`, if any
public record Caller(String name, @Nullable SocketAddress address, @Nullable String proxy) {
  public Caller(String name, @Nullable SocketAddress address) {
    this(name, address, null);
  }
}
