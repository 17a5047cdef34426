@NullMarked
package dev.cairn.pd.dashboard;

import org.jspecify.annotations.NullMarked;
