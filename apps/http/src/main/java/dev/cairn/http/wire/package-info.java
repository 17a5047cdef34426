/// HTTP connections, the JSON encoding and the errors, with their limits.
@NullMarked
package dev.cairn.http.wire;

import org.jspecify.annotations.NullMarked;
