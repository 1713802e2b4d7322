//go:build ordeal_overlay

package blocking

// This file implements setsockopt and getsockopt. A socket remembers each option, although only
// those of stream.SetOption have an effect.

import (
	"syscall"
	"time"
	"unsafe"
)

type socketOption struct{ level, name, value int }

// initialOptions are those that getsockopt knows before they are set.
var initialOptions = []socketOption{
	{syscall.SOL_SOCKET, syscall.SO_TYPE, syscall.SOCK_STREAM},
	{syscall.SOL_SOCKET, syscall.SO_DOMAIN, syscall.AF_INET},
	{syscall.SOL_SOCKET, syscall.SO_PROTOCOL, syscall.IPPROTO_TCP},
	{syscall.SOL_SOCKET, syscall.SO_ERROR, 0},
	{syscall.SOL_SOCKET, syscall.SO_KEEPALIVE, 0},
	{syscall.SOL_SOCKET, syscall.SO_LINGER, -1},
	{syscall.SOL_SOCKET, syscall.SO_RCVBUF, bufferSize / 2},
	{syscall.SOL_SOCKET, syscall.SO_SNDBUF, bufferSize / 2},
	{syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, 0},
	{syscall.SOL_SOCKET, syscall.SO_SNDTIMEO, 0},
	{syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 0},
	{syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE, int(defaultOptions.idle / time.Second)},
	{syscall.IPPROTO_TCP, syscall.TCP_KEEPINTVL, int(defaultOptions.interval / time.Second)},
	{syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT, defaultOptions.count},
	{syscall.IPPROTO_TCP, 18, 0}, // TCP_USER_TIMEOUT
}

func findOption(options []socketOption, level, name int) *socketOption {
	for i := range options {
		if options[i].level == level && options[i].name == name {
			return &options[i]
		}
	}
	return nil
}

func (s *socket) setOption(level, name int, value unsafe.Pointer) error {
	if value == nil {
		return syscall.EINVAL
	}
	option := socketOption{level, name, int(*(*int32)(value))}
	if level == syscall.SOL_SOCKET && name == syscall.SO_LINGER {
		linger := (*syscall.Linger)(value)
		if option.value = int(linger.Linger); linger.Onoff == 0 {
			option.value = -1
		}
	} else if isTimeout(level, name) {
		option.value = int((*syscall.Timeval)(value).Nano())
	}
	if s.stream != nil && s.stream.SetOption(level, name, option.value) != nil {
		return syscall.EINVAL
	}
	if previous := findOption(s.options, level, name); previous != nil {
		*previous = option
	} else {
		s.options = append(s.options, option)
	}
	return nil
}

func isTimeout(level, name int) bool {
	return level == syscall.SOL_SOCKET && (name == syscall.SO_RCVTIMEO || name == syscall.SO_SNDTIMEO)
}

func (s *socket) getOption(level, name int, buffer unsafe.Pointer, size *uint32) error {
	option := findOption(s.options, level, name)
	if option == nil {
		option = findOption(initialOptions, level, name)
	}
	switch isSocket := level == syscall.SOL_SOCKET; {
	case option == nil:
		return syscall.EOPNOTSUPP
	case isTimeout(level, name):
		*size = store(syscall.NsecToTimeval(int64(option.value)), buffer, *size)
	case isSocket && name == syscall.SO_LINGER && option.value < 0:
		*size = store(syscall.Linger{}, buffer, *size)
	case isSocket && name == syscall.SO_LINGER:
		*size = store(syscall.Linger{Onoff: 1, Linger: int32(option.value)}, buffer, *size)
	case isSocket && (name == syscall.SO_RCVBUF || name == syscall.SO_SNDBUF): // Linux doubles them.
		*size = store(int32(2*option.value), buffer, *size)
	case isSocket && name == syscall.SO_ERROR && s.stream != nil:
		cause, _ := causeOf(s.stream.takeError("get", nil)).(syscall.Errno)
		*size = store(int32(cause), buffer, *size)
	default:
		*size = store(int32(option.value), buffer, *size)
	}
	return nil
}
