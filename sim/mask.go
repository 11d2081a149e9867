package sim

// digestMask is an [Observer] that keeps parts of some texts out of the digest, such as the line numbers of a whole
// program. It changes no event, and traces show the whole texts.
type digestMask interface {
	// MaskFault returns the part of a fault's text that the digest covers.
	MaskFault(text string) string
	// MaskName does the same for the name of an effect.
	MaskName(kind EffectKind, name string) string
}

// maskAmong returns the first observer that is a digestMask, or nil.
func maskAmong(observers []Observer) digestMask {
	for _, o := range observers {
		if mask, ok := o.(digestMask); ok {
			return mask
		}
	}
	return nil
}

// faultSum returns the digest of a fault.
func (w *World) faultSum(a Action) Digest {
	if w.beginsHold() { // its numbers may not be known yet; see hold.go
		return Digest(0).MixString("hold")
	}

	text := a.String()
	if w.mask != nil {
		text = w.mask.MaskFault(text)
	}
	return Digest(0).MixString(text)
}

// maskedName returns the part of the name of f that the digest covers.
func (w *World) maskedName(f *Effect) string {
	if w.mask == nil {
		return f.Name
	}
	return w.mask.MaskName(f.Kind, f.Name)
}
