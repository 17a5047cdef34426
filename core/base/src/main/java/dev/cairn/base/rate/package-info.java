/// The token bucket on which all rate limits are built.
@NullMarked
package dev.cairn.base.rate;

import org.jspecify.annotations.NullMarked;
