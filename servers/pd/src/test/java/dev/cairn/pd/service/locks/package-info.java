@NullMarked
package dev.cairn.pd.service.locks;

import org.jspecify.annotations.NullMarked;
