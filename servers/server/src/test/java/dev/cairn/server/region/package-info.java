@NullMarked
package dev.cairn.server.region;

import org.jspecify.annotations.NullMarked;
