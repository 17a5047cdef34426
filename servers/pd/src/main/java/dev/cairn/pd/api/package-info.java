/// PD's network interfaces: the gRPC and HTTP services, with their admission control and TLS.
@NullMarked
package dev.cairn.pd.api;

import org.jspecify.annotations.NullMarked;
