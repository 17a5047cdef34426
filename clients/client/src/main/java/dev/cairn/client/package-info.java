/// The Java client of Cairn. Start with [CairnClient].
@NullMarked
package dev.cairn.client;

import org.jspecify.annotations.NullMarked;
