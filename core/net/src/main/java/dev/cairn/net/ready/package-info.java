/// Readiness reporting for load balancers, Kubernetes and rolling restarts.
///
/// [dev.cairn.net.ready.Readiness] runs each [dev.cairn.net.ready.ReadyCheck] periodically and
/// caches the results, so a request only reads a field. Each process has its own checks, and the
/// class path may add more. [dev.cairn.net.ready.ReadyRoutes] serves the results on the status
/// port.
@NullMarked
package dev.cairn.net.ready;

import org.jspecify.annotations.NullMarked;
