@NullMarked
package dev.cairn.pd.health;

import org.jspecify.annotations.NullMarked;
