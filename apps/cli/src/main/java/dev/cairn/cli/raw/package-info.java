/// The `cairn raw` commands, the connection flags that commands share, and deprecated forwarders to
/// `dev.cairn.client.internal`.
@NullMarked
package dev.cairn.cli.raw;

import org.jspecify.annotations.NullMarked;
