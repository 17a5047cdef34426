@NullMarked
package dev.cairn.dashboard.history;

import org.jspecify.annotations.NullMarked;
